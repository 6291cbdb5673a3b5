package io.holdfast.lock.spring.core.key;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.OnFailure;
import io.holdfast.lock.spring.core.LockFixture;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.annotation.AliasFor;
import org.springframework.util.ClassUtils;

/** A name that mentions a parameter fails the start, wherever it is declared. */
@Tag("ci")
class ParameterInNameRefusalTest extends LockFixture {

  @Retention(RetentionPolicy.RUNTIME)
  @DistributedLock
  @interface Locked {
    @AliasFor(annotation = DistributedLock.class, attribute = "name")
    String value();
  }

  interface Wallets {
    @DistributedLock("wallet:#id")
    void inherited(long id);
  }

  static class Direct {
    @DistributedLock(name = "#userId", onFailure = OnFailure.SKIP)
    public void run(long userId) {}
  }

  static class Inherited implements Wallets {
    @Override
    public void inherited(long renamed) {}
  }

  static class Composed {
    @Locked("'order:' + #id")
    public void run(long id) {}
  }

  static class Configured {
    @DistributedLock("${lock.name}")
    public void run(long id) {}
  }

  static class Repeated {
    @DistributedLock("stock")
    @DistributedLock("article:#id")
    public void run(long id) {}
  }

  @DistributedLock("cart:{#id}")
  static class WholeClass {
    public void ofClass(long id) {}
  }

  /** Has the marker of Kotlin's compiler. */
  @kotlin.Metadata(k = 3)
  static class InKotlin {
    @DistributedLock("user:#p0")
    public void ofKotlin(long id) {}
  }

  static class HashTag {
    @DistributedLock("${lock.name}")
    public void run(List<String> orders) {}
  }

  static class Right {
    @DistributedLock("account")
    @DistributedLock("job#1")
    @DistributedLock("{shard}")
    @DistributedLock("{eu}:report")
    @DistributedLock(name = "order", key = "#{#account}")
    public void constant(long account, long other) {}
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Direct     | name = "lock", key = "#{#userId}"
          Inherited  | name = "wallet", key = "#{#id}"
          Composed   | name = "order", key = "#{#id}"
          Configured | name = "invoice", key = "#{#p0}"
          Repeated   | name = "article", key = "#{#id}"
          WholeClass | name = "cart", key = "#{#id}"
          InKotlin   | name = "user", key = ["#{#p0}"]
          """)
  void parameterInName_failsTheStart_withTheRightNameAndKey(String bean, String correction) {
    application()
        .withPropertyValues("lock.name=invoice:#p0")
        .withBean(ClassUtils.resolveClassName(getClass().getName() + "$" + bean, null))
        .run(context ->
            assertRejected(
                context, "so all calls would share one lock", "give this method " + correction));
  }

  @ParameterizedTest
  @ValueSource(strings = {"{orders}:import", "import:{0}", "import#1:{orders}"})
  void hashTag_thatLooksLikeAParameter_failsTheStart_unlessItIsAccepted(String name) {
    String entry =
        "holdfast.lock.accepted-mistakes=parameter-in-name:" + HashTag.class.getName() + ".run";
    ApplicationContextRunner application =
        application().withPropertyValues("lock.name=" + name).withBean(HashTag.class);

    application.run(context ->
        assertThat(context)
            .getFailure()
            .hasMessageContainingAll("\"%s\" is not evaluated".formatted(name), entry));
    application.withPropertyValues(entry).run(context -> assertThat(context).hasNotFailed());
  }

  @Test
  void hashTag_ofALazyBeanWhoseTypeIsHidden_failsItsCreation() {
    application()
        .withPropertyValues("lock.name=import:{0}")
        .withBean("late", Object.class, HashTag::new, bean -> bean.setLazyInit(true))
        .run(context ->
            assertThatThrownBy(() -> context.getBean("late"))
                .hasMessageContaining("parameter-in-name"));
  }

  @Test
  void constantName_isAccepted() {
    application().withBean(Right.class).run(context -> assertThat(context).hasNotFailed());
  }
}
