package io.holdfast.lock.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class PublicSignaturesTest {

  private static final Pattern INTERNAL = Pattern.compile(".*Internal");

  @TempDir private Path dir;

  private int versions;

  /** Compiles the source and returns the signatures of its types. */
  private PublicSignatures of(String source) throws IOException, ClassNotFoundException {
    Path version = Files.createDirectory(dir.resolve("version" + ++versions));
    Path file = version.resolve("Types.java");
    Files.writeString(file, source);
    int result =
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, null, "-d", version.toString(), file.toString());
    assertThat(result).isZero();
    try (URLClassLoader loader = new URLClassLoader(new URL[] {version.toUri().toURL()})) {
      return PublicSignatures.of(version, loader, INTERNAL);
    }
  }

  @Test
  void lines_containOnlyAccessibleSignatures() throws Exception {
    PublicSignatures signatures =
        of(
            """
            public final class Types<T extends Number> extends Hidden implements AutoCloseable {
              public static final int MOST = 1;
              int internal;
              Types() {}
              public Types(String name) {}
              public void close() throws java.io.IOException {}
              public java.util.List<T> all(String... names) throws IllegalStateException { return null; }
              void hidden() {}
              public String toString() { return ""; }
              public enum Colour { RED }
              private static class Inner { public void run() {} }
            }
            class Hidden { public int inherited() { return 1; } }
            """);

    assertThat(signatures.lines())
        .containsExactly(
            "Types$Colour: enum",
            "Types$Colour: extends java.lang.Enum<Types$Colour>",
            "Types$Colour: static Types$Colour valueOf(java.lang.String)",
            "Types$Colour: static Types$Colour[] values()",
            "Types$Colour: static final Types$Colour RED",
            "Types: extends java.lang.AutoCloseable",
            "Types: final class<T extends java.lang.Number>",
            "Types: int inherited()",
            "Types: java.util.List<T> all(java.lang.String...)",
            "Types: new(java.lang.String)",
            "Types: static final int MOST",
            "Types: void close() throws java.io.IOException");
  }

  @Test
  void signatureThatNamesAnInternalType_isFound() throws Exception {
    PublicSignatures signatures =
        of(
            """
            public class Types {
              public static class Internal {}
              public java.util.List<Internal> all() { return null; }
              public void run() {}
            }
            """);

    assertThat(signatures.withInternalTypes())
        .containsExactly("Types: java.util.List<Types$Internal> all()");
  }

  @Test
  void removedMethod_isMissing() throws Exception {
    Set<String> listed = of("public class Types { public void run() {} }").lines();

    assertThat(of("public class Types {}").missingFrom(listed))
        .containsExactly("Types: void run()");
  }

  @Test
  void methodWithAChangedParameter_isMissing() throws Exception {
    Set<String> listed = of("public class Types { public void run(int times) {} }").lines();

    PublicSignatures changed = of("public class Types { public void run(long times) {} }");

    assertThat(changed.missingFrom(listed)).containsExactly("Types: void run(int)");
    assertThat(changed.unlisted(listed)).containsExactly("Types: void run(long)");
  }

  @Test
  void methodMovedToASupertype_isStillAvailable() throws Exception {
    Set<String> listed = of("public class Types { public void run() {} }").lines();

    PublicSignatures moved =
        of("public class Types extends Hidden {} class Hidden { public void run() {} }");

    assertThat(moved.missingFrom(listed)).isEmpty();
  }

  @Test
  void abstractMethodWithANewBody_isStillAvailable_butNotTheReverse() throws Exception {
    PublicSignatures without = of("public abstract class Types { public abstract void run(); }");
    PublicSignatures with = of("public abstract class Types { public void run() {} }");

    assertThat(with.missingFrom(without.lines())).isEmpty();
    assertThat(without.missingFrom(with.lines())).containsExactly("Types: void run()");
  }

  @Test
  void newAbstractMethod_inAnImplementableType_isReported() throws Exception {
    Set<String> listed = of("public class Types { public interface Plugin {} }").lines();

    PublicSignatures now =
        of(
            """
            public class Types {
              public interface Plugin { void start(); default void stop() {} }
              public interface Other { void start(); }
            }
            """);

    assertThat(now.newAbstractMethods(listed))
        .containsExactly("Types$Plugin: abstract void start()");
  }

  @Test
  void newAbstractMethod_inASealedType_isAllowed() throws Exception {
    Set<String> listed =
        of("public class Types { public sealed interface Result { record Ok() implements Result {}"
                + " } }")
            .lines();

    PublicSignatures now =
        of(
            """
            public class Types {
              public sealed interface Result { int code(); record Ok(int code) implements Result {} }
            }
            """);

    assertThat(now.newAbstractMethods(listed)).isEmpty();
  }

  @Test
  void internalType_isNotListed() throws Exception {
    assertThat(of("public class Types { public interface Internal {} }").lines())
        .containsExactly("Types: class", "Types: new()");
  }
}
