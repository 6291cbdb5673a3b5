package io.holdfast.examples.benchmarks;

import io.holdfast.examples.benchmarks.FirstLock.Library;
import io.holdfast.lock.LockAdmin;
import io.holdfast.lock.LockClient;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.redisson.api.RLock;

/** Lists and inspection, of locks that another client holds, and the start of a new JVM. */
final class AdminFeatures {

  private static final String PREFIX = "benchmark-listed:";
  private static final String FIRST = PREFIX + 0;

  /** Only the holders know since when they hold a lock, and who waits in their process. */
  private static final int ROUND_TRIPS_TO_ASK = 2;

  /** The options that the command's launcher sets. */
  private static final List<String> AS_LAUNCHED =
      List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

  private AdminFeatures() {}

  static List<Feature> all(List<Site> sites) {
    return List.of(
        new Feature("list, 100 locks", sites, (site, lineup) -> list(site, lineup, 100)),
        new Feature("list, 10,000 locks", sites, (site, lineup) -> list(site, lineup, 10_000)),
        new Feature("inspection, 1 lock", sites, AdminFeatures::inspection),
        new Feature("inspection, `isLocked()`", sites, AdminFeatures::isLocked),
        new Feature("endpoint, without Redis", sites, AdminFeatures::page),
        new Feature("command, 100 locks", sites, true, AdminFeatures::commands),
        new Feature("command, 10,000 locks", sites, true, (at, to) -> ls(at, to, 10_000)),
        new Feature("first lock of a JVM", sites, true, AdminFeatures::firstLock));
  }

  @SuppressWarnings("MustBeClosedChecker") // The lineup closes the lease.
  private static void hold(Site site, Lineup lineup, int count) throws Exception {
    List<String> names = IntStream.range(0, count).mapToObj(i -> PREFIX + i).toList();
    lineup.closing(site.holder().multiLock(names).acquire());
  }

  private static void list(Site site, Lineup lineup, int count) throws Exception {
    hold(site, lineup, count);
    LockAdmin admin = site.locks().admin();
    AnnotatedService service = site.service();
    BareRedis bare = site.bare();
    String path = "/locks?all=true&prefix=%s&limit=%s".formatted(PREFIX, count);
    lineup.ours(
        LockFeatures.BLOCKING,
        Lineup.median(() -> requireFound(admin.list(PREFIX, count).locks().size() == count)));
    lineup.ours("endpoint", Lineup.median(() -> requireFound(service.get(path).contains(FIRST))));
    lineup.baseline(
        "`SCAN`, a script, 2 round trips",
        Lineup.median(() -> {
          requireFound(bare.list(PREFIX).size() >= count);
          bare.roundTrips(ROUND_TRIPS_TO_ASK);
        }));
  }

  private static void requireFound(boolean isFound) {
    Feature.require(isFound, "a held lock was not found");
  }

  private static void inspection(Site site, Lineup lineup) throws Exception {
    hold(site, lineup, 1);
    LockAdmin admin = site.locks().admin();
    BareRedis bare = site.bare();
    lineup.ours(
        LockFeatures.BLOCKING,
        Lineup.median(() -> requireFound(!admin.inspect(FIRST).holders().isEmpty())));
    lineup.baseline("3 round trips", Lineup.median(() -> bare.roundTrips(1 + ROUND_TRIPS_TO_ASK)));
  }

  private static void isLocked(Site site, Lineup lineup) throws Exception {
    hold(site, lineup, 1);
    LockClient locks = site.locks();
    RLock theirs = site.redisson().client().getLock(FIRST);
    theirs.lock();
    lineup.closing(theirs::unlock);
    lineup.ours(
        "reentrant", Lineup.median(() -> requireFound(locks.reentrantLock(FIRST).isLocked())));
    lineup.peer(Contender.REDISSON.name(), Lineup.median(() -> requireFound(theirs.isLocked())));
  }

  private static void page(Site site, Lineup lineup) throws Exception {
    AnnotatedService service = site.service();
    lineup.ours("own locks", Lineup.median(() -> service.get("/locks")));
    lineup.ours("page", Lineup.median(() -> service.get("/locks?html=true")));
    lineup.baseline("the actuator's links", Lineup.median(() -> service.get("")));
  }

  // ---- new JVMs

  private static void commands(Site site, Lineup lineup) throws Exception {
    ls(site, lineup, 100);
    lineup.ours("`holdfast show`", command(site, "show", FIRST));
    lineup.ours("`holdfast run`", command(site, "run", "benchmark-run", "--", "true"));
  }

  private static void ls(Site site, Lineup lineup, int count) throws Exception {
    hold(site, lineup, count);
    lineup.ours("`holdfast ls`", command(site, "ls", "--limit", Integer.toString(count), PREFIX));
    lineup.baseline("a JVM with Lettuce", firstLock(site, Library.RAW_LETTUCE, AS_LAUNCHED));
  }

  private static void firstLock(Site site, Lineup lineup) throws Exception {
    lineup.ours(LockFeatures.BLOCKING, firstLock(site, Library.HOLDFAST, List.of()));
    lineup.peer(Contender.REDISSON.name(), firstLock(site, Library.REDISSON, List.of()));
  }

  private static Lineup.Timing firstLock(Site site, Library library, List<String> options)
      throws Exception {
    String port = Integer.toString(site.server().port());
    return jvm(options, FirstLock.class, List.of(library.name(), port));
  }

  private static Lineup.Timing command(Site site, String... arguments) throws Exception {
    List<String> all = new ArrayList<>(List.of("-u", site.server().uri()));
    all.addAll(List.of(arguments));
    return jvm(AS_LAUNCHED, io.holdfast.lock.command.Main.class, all);
  }

  /** Times a new JVM until it ends. */
  private static Lineup.Timing jvm(List<String> options, Class<?> main, List<String> arguments) {
    List<String> command = new ArrayList<>(List.of(ServerProcess.JAVA));
    command.addAll(options);
    command.addAll(List.of("-cp", ServerProcess.CLASS_PATH, main.getName()));
    command.addAll(arguments);
    return Lineup.median(() -> {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      try {
        byte[] output = process.getInputStream().readAllBytes();
        if (process.waitFor() != 0) {
          throw new BenchmarkException(
              arguments + " has failed: " + new String(output, StandardCharsets.UTF_8));
        }
      } finally {
        process.destroyForcibly();
      }
    });
  }
}
