package io.holdfast.lock.spring.core.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.core.LockFixture;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Locked methods of interfaces: of Spring Data repositories, HTTP clients, lambdas and proxies. */
@Tag("ci")
class LockedInterfaceTest extends LockFixture {

  /** Something that every repository has. */
  interface Repository<T> {

    boolean save(T entity);
  }

  /** The interface that the application declares. */
  interface Articles extends Repository<String> {

    @DistributedLock(name = "article", key = "#{#id}")
    boolean restock(String id);

    @Override
    @DistributedLock(name = "article", key = "#{#entity}")
    boolean save(String entity);

    boolean find(String id);
  }

  /** Creates the implementation, which returns whether the lock of its argument is free. */
  static class ArticlesFactory implements FactoryBean<Articles> {

    @Override
    public Articles getObject() {
      return (Articles)
          Proxy.newProxyInstance(
              Articles.class.getClassLoader(),
              new Class<?>[] {Articles.class},
              (proxy, method, arguments) -> isFree("article:" + arguments[0]));
    }

    @Override
    public Class<?> getObjectType() {
      return Articles.class;
    }
  }

  /** Implements a method that has a type variable in the interface. */
  static class ArticleFile implements Repository<String> {

    @Override
    @DistributedLock(name = "article", key = "#{#entity}")
    public boolean save(String entity) {
      return isFree("article:" + entity);
    }
  }

  /** Can be a lambda, which has no parameter names. */
  interface Check {

    @DistributedLock(name = "article", key = "#{#id}")
    boolean isFreeInside(String id);
  }

  /** Names its parameter differently. */
  static class OtherName implements Check {

    @Override
    public boolean isFreeInside(String article) {
      return isFree("article:" + article);
    }
  }

  private static ApplicationContextRunner articles() {
    return application().withBean(ArticlesFactory.class);
  }

  @Test
  void annotatedMethod_locks() {
    articles().run(context -> assertThat(context.getBean(Articles.class).restock("tea")).isFalse());
  }

  @Test
  void annotatedMethodThatOverridesAGenericOne_locks() {
    articles()
        .run(context -> {
          Repository<String> repository = context.getBean(Articles.class);
          assertThat(repository.save("tea")).isFalse();
        });
  }

  @Test
  void otherMethod_doesNotLock() {
    articles().run(context -> assertThat(context.getBean(Articles.class).find("tea")).isTrue());
  }

  @Test
  void beanMethodInsteadOfAFactory_locks() {
    application()
        .withBean(Articles.class, () -> new ArticlesFactory().getObject())
        .run(context -> assertThat(context.getBean(Articles.class).restock("tea")).isFalse());
  }

  @Test
  void lambda_locks() {
    application()
        .withBean(Check.class, () -> id -> isFree("article:" + id))
        .run(context -> assertThat(context.getBean(Check.class).isFreeInside("tea")).isFalse());
  }

  @Test
  void key_usesTheParameterNamesOfTheInterface() {
    application()
        .withBean(OtherName.class)
        .run(context -> assertThat(context.getBean(Check.class).isFreeInside("tea")).isFalse());
  }

  @Test
  void interfaceProxyOfAGenericMethod_locks() {
    application()
        .withPropertyValues("spring.aop.proxy-target-class=false")
        .withBean(ArticleFile.class)
        .run(context -> {
          @SuppressWarnings("unchecked")
          Repository<String> file = context.getBean(Repository.class);
          assertThat(file.save("tea")).isFalse();
        });
  }
}
