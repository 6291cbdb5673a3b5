package io.holdfast.examples.benchmarks;

import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Loads another version of Holdfast with its scripts, so that a run shows what a change costs. The
 * classes that call it are loaded again, too; so their interfaces are public.
 */
final class OtherVersion extends URLClassLoader {

  static final String NAME = "other Holdfast";

  private static final List<String> CALLERS =
      Stream.of(
              Holdfast.class,
              HoldfastLeases.class,
              HoldfastQuorum.class,
              Pause.class,
              BenchmarkException.class)
          .map(Class::getName)
          .toList();

  private OtherVersion(List<URL> classPath) {
    super(classPath.toArray(URL[]::new), OtherVersion.class.getClassLoader());
  }

  /**
   * Loads the jars in a directory.
   *
   * @throws IllegalArgumentException if those of lock-api and lock-redis are not among them
   */
  static OtherVersion in(Path directory) {
    List<URL> classPath = new ArrayList<>();
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(directory, "*.jar")) {
      for (Path jar : jars) {
        classPath.add(jar.toUri().toURL());
      }
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "'%s' is no directory that can be read".formatted(directory), e);
    }
    classPath.add(Holdfast.class.getProtectionDomain().getCodeSource().getLocation());
    OtherVersion version = new OtherVersion(classPath);
    if (version.findResource("io/holdfast/lock/Lease.class") == null
        || version.findResource("io/holdfast/lock/redis/RedisLocks.class") == null) {
      throw new IllegalArgumentException(
          "'%s' lacks the jar of lock-api or of lock-redis".formatted(directory));
    }
    return version;
  }

  Contender contender() {
    return new Contender(NAME, server -> (Subject) call(Holdfast.class, "connect", server.uri()));
  }

  LeaseHolder leases(ServerProcess server, Duration leaseTime) {
    return (LeaseHolder) call(HoldfastLeases.class, "connect", server.uri(), leaseTime);
  }

  QuorumSubject quorum(List<ServerProcess> servers) {
    requireQuorumJar();
    String[] uris = servers.stream().map(ServerProcess::uri).toArray(String[]::new);
    return (QuorumSubject) call(HoldfastQuorum.class, "connect", "other", uris);
  }

  KindsSubject allKinds(String[] masterUris) {
    requireQuorumJar();
    return (KindsSubject) call(HoldfastQuorum.class, "allKinds", (Object) masterUris);
  }

  private void requireQuorumJar() {
    if (findResource("io/holdfast/lock/redlock/RedLocks.class") == null) {
      throw new BenchmarkException("the other version lacks the jar of lock-redlock");
    }
  }

  private Object call(Class<?> caller, String method, Object... arguments) {
    Class<?>[] types = Stream.of(arguments).map(Object::getClass).toArray(Class<?>[]::new);
    try {
      Method connect = loadClass(caller.getName()).getDeclaredMethod(method, types);
      connect.setAccessible(true);
      return connect.invoke(null, arguments);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("the other version did not connect", e);
    }
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (!name.startsWith("io.holdfast.lock.") && !CALLERS.contains(name)) {
      return super.loadClass(name, resolve);
    }
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      return loaded == null ? findClass(name) : loaded;
    }
  }

  @Override
  public URL getResource(String name) {
    return name.startsWith("io/holdfast/lock/") ? findResource(name) : super.getResource(name);
  }
}
