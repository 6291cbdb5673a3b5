package io.holdfast.examples.simulate;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** Runs the simulation or a unit test against production code with a bug in it. */
final class Laboratory {

  private final Path work;

  /**
   * Creates a laboratory.
   *
   * @param work an empty directory for compiled mutants
   */
  Laboratory(Path work) {
    this.work = work;
  }

  /** Returns the number of schedules until the bug was found, or zero if it was not. */
  long schedulesToFind(Mutant mutant, long firstSeed, long maxSchedules) throws IOException {
    return (long) hunt(mutant, "schedulesToFind", mutant.schedules(), firstSeed, maxSchedules);
  }

  /** Returns the output and exit status of the command line if the code has the bug. */
  String simulate(Mutant mutant, String... arguments) throws IOException {
    return (String) hunt(mutant, "simulate", (Object) arguments);
  }

  /** Returns whether a unit test of the engine passes if the code has the bug. */
  boolean passes(Mutant mutant, String test) throws IOException {
    return (boolean) hunt(mutant, "passes", test);
  }

  private Object hunt(Mutant mutant, String how, Object... arguments) throws IOException {
    Path classes = Files.createTempDirectory(work, "mutant");
    if (mutant.source().endsWith(".lua")) {
      copy(mutant, classes);
    } else {
      compile(mutant, classes);
    }
    try (URLClassLoader loader = new URLClassLoader(path(classes), parent())) {
      Method hunt =
          Arrays.stream(
                  Class.forName("io.holdfast.examples.simulate.Hunt", true, loader)
                      .getDeclaredMethods())
              .filter(method -> method.getName().equals(how))
              .findFirst()
              .orElseThrow();
      hunt.setAccessible(true);
      return hunt.invoke(null, arguments);
    } catch (InvocationTargetException e) {
      throw new IllegalStateException("The hunt for '" + mutant + "' failed", e.getCause());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("There is no hunt", e);
    }
  }

  /**
   * Returns a loader that has only the JDK and the test server, so that the lock's classes are
   * loaded again. The server has no planted bugs, and its Lua interpreter takes most of the time.
   * Sharing its classes lets the JIT compiler optimize them once for all mutants.
   */
  private static ClassLoader parent() {
    return new ClassLoader(ClassLoader.getPlatformClassLoader()) {
      @Override
      protected Class<?> findClass(String name) throws ClassNotFoundException {
        return name.startsWith("io.holdfast.server.")
            ? Laboratory.class.getClassLoader().loadClass(name)
            : super.findClass(name);
      }
    };
  }

  private static URL[] path(Path first) throws MalformedURLException {
    List<URL> urls = new ArrayList<>(List.of(first.toUri().toURL()));
    for (String entry : classPath().split(File.pathSeparator, -1)) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    return urls.toArray(URL[]::new);
  }

  private static String classPath() {
    // Surefire sets this property if it passes the class path in a manifest.
    return System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
  }

  /** Copies the changed script to the classes, where it is found before the original. */
  private void copy(Mutant mutant, Path classes) throws IOException {
    Path file = classes.resolve(mutant.source().replaceFirst("^.*/resources/", ""));
    Files.createDirectories(Objects.requireNonNull(file.getParent()));
    Files.writeString(file, mutant.text());
  }

  private void compile(Mutant mutant, Path classes) throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    DiagnosticCollector<JavaFileObject> diagnostics = new DiagnosticCollector<>();
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
      boolean compiled =
          compiler
              .getTask(
                  null,
                  files,
                  diagnostics,
                  List.of("-proc:none", "-nowarn", "-cp", classPath(), "-d", classes.toString()),
                  null,
                  List.of(source(mutant)))
              .call();
      if (!compiled) {
        throw new IllegalStateException("'%s': %s".formatted(mutant, errors(diagnostics)));
      }
    }
  }

  private static List<String> errors(DiagnosticCollector<JavaFileObject> diagnostics) {
    return diagnostics.getDiagnostics().stream()
        .filter(diagnostic -> diagnostic.getKind() == Diagnostic.Kind.ERROR)
        .map(Object::toString)
        .toList();
  }

  private JavaFileObject source(Mutant mutant) throws IOException {
    String text = mutant.text();
    URI name = mutant.file().toUri();
    return new SimpleJavaFileObject(name, JavaFileObject.Kind.SOURCE) {
      @Override
      public CharSequence getCharContent(boolean ignoreEncodingErrors) {
        return text;
      }
    };
  }
}
