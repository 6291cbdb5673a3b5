package io.holdfast.lock.spring.entities;

import static org.junit.jupiter.api.Named.named;

import io.holdfast.lock.spring.entities.Model.Page;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.hibernate.Session;
import org.hibernate.query.Order;
import org.hibernate.query.Query;
import org.junit.jupiter.api.Named;

/** A call of each of Hibernate's methods that return entities. Each call finds the only page. */
@SuppressWarnings({"deprecation", "removal"}) // Applications still call these methods.
final class HibernateLookups {

  private HibernateLookups() {}

  /** Each name begins with that of the method. */
  static Stream<Named<Function<Session, Page>>> all() {
    List<Integer> ids = List.of(0);
    return Stream.of(
        named("find", session -> session.find(Page.class, 0)),
        named("findMultiple", session -> session.findMultiple(Page.class, ids).getFirst()),
        named("get", session -> session.get(Page.class, 0)),
        named("getReference", session -> session.getReference(Page.class, 0)),
        named("load", session -> session.byId(Page.class).load(0)),
        named("load by natural ID", session -> session.bySimpleNaturalId(Page.class).load(0)),
        named(
            "load by the parts of a natural ID",
            session -> session.byNaturalId(Page.class).using("code", 0).load()),
        named("loadOptional", session -> session.byId(Page.class).loadOptional(0).orElseThrow()),
        named("multiLoad", session -> session.byMultipleIds(Page.class).multiLoad(ids).getFirst()),
        named(
            "multiLoad by natural IDs",
            session -> session.byMultipleNaturalId(Page.class).multiLoad(ids).getFirst()),
        named("getResultList", session -> query(session).getResultList().getFirst()),
        named("list", session -> query(session).list().getFirst()),
        named("getResultStream", session -> query(session).getResultStream().toList().getFirst()),
        named("stream", session -> query(session).stream().toList().getFirst()),
        named("getSingleResult", session -> query(session).getSingleResult()),
        named("getSingleResultOrNull", session -> query(session).getSingleResultOrNull()),
        named("uniqueResult", session -> query(session).uniqueResult()),
        named("uniqueResultOptional", session -> query(session).uniqueResultOptional().get()),
        named(
            "getKeyedResultList",
            session ->
                query(session)
                    .getKeyedResultList(
                        org.hibernate.query.Page.first(1).keyedBy(Order.asc(Page.class, "id")))
                    .getResultList()
                    .getFirst()),
        named("get of a cursor", session -> first(query(session))),
        named(
            "get of a native query's cursor",
            session -> first(session.createNativeQuery("SELECT * FROM page", Page.class))));
  }

  static List<String> methodNames() {
    return all().map(lookup -> lookup.getName().replaceFirst(" .*", "")).toList();
  }

  private static Query<Page> query(Session session) {
    return session.createQuery("FROM Page", Page.class);
  }

  private static Page first(Query<Page> query) {
    try (var rows = query.scroll()) {
      return rows.next() ? rows.get() : null;
    }
  }
}
