package io.holdfast.lock.spring.core.key;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.core.LockFixture;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.annotation.AliasFor;

/** A name that mentions a parameter causes one warning at startup, wherever it is declared. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("ci")
class ParameterInNameWarningTest extends LockFixture {

  @Retention(RetentionPolicy.RUNTIME)
  @DistributedLock
  @interface Locked {
    @AliasFor(annotation = DistributedLock.class, attribute = "name")
    String value();
  }

  interface Wallets {
    @DistributedLock("wallet:{id}")
    void inherited(long id);
  }

  static class Mistaken implements Wallets {
    @DistributedLock("#userId")
    public void direct(long userId) {}

    @Override
    public void inherited(long renamed) {}

    @Locked("'order:' + #id")
    public void composed(long id) {}

    @DistributedLock("${lock.name}")
    public void configured(long id) {}

    @DistributedLock("stock")
    @DistributedLock("article:#id")
    public void repeated(long id) {}
  }

  @DistributedLock("cart:{id}")
  static class WholeClass {
    public void ofClass(long id) {}
  }

  /** Has the marker of Kotlin's compiler. */
  @kotlin.Metadata(k = 3)
  static class InKotlin {
    @DistributedLock("user:#p0")
    public void ofKotlin(long id) {}
  }

  static class Right {
    @DistributedLock("account")
    @DistributedLock("job#1")
    @DistributedLock("{shard}")
    @DistributedLock(name = "order", key = "#{#account}")
    public void constant(long account, long other) {}
  }

  private static List<String> warnings;

  @BeforeAll
  static void start(CapturedOutput log) {
    application()
        .withPropertyValues("holdfast.lock.mistakes=fail", "lock.name=invoice:{0}")
        .withBean("first", Mistaken.class)
        .withBean("second", Mistaken.class)
        .withBean(WholeClass.class)
        .withBean(InKotlin.class)
        .withBean(Right.class)
        .run(context -> assertThat(context).hasNotFailed());
    warnings = log.getAll().lines().filter(line -> line.contains("is not evaluated")).toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          direct     | name = "lock", key = "#{#userId}"
          inherited  | name = "wallet", key = "#{#id}"
          composed   | name = "order", key = "#{#id}"
          configured | name = "invoice", key = "#{#p0}"
          repeated   | name = "article", key = "#{#id}"
          ofClass    | name = "cart", key = "#{#id}"
          ofKotlin   | name = "user", key = ["#{#p0}"]
          """)
  void method_getsOneWarningWithItsNameAndKey(String method, String correction) {
    assertThat(warnings)
        .filteredOn(line -> line.contains("." + method + ":"))
        .singleElement()
        .asString()
        .contains("so all calls share one lock")
        .endsWith("give this method " + correction);
  }

  @Test
  void constantName_causesNoWarning() {
    assertThat(warnings).isNotEmpty().noneMatch(line -> line.contains(Right.class.getName()));
  }
}
