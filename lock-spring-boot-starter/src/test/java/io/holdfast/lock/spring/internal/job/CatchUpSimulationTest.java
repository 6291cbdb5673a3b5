package io.holdfast.lock.spring.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.internal.job.JobReport.Result;
import io.holdfast.lock.spring.internal.job.JobSchedule.Cron;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.scheduling.support.CronTrigger;

/**
 * Late runs with the real timers and locks in virtual time. Instances with wrong clocks start, stop
 * and die, Redis has outages, and daylight saving time begins or ends. Some instances lack the
 * attributes. {@code -Djobs.seed} replays a seed, {@code -Djobs.seeds} tries more.
 */
class CatchUpSimulationTest extends JobFixture {

  private static final long MAX_SKEW = 25 * SECOND;
  private static final long LEASE = 30 * SECOND;
  private static final int PERIODS = 12;

  private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");
  private static final List<Instant> CHANGES =
      List.of(Instant.parse("2026-10-25T01:00:00Z"), Instant.parse("2027-03-28T01:00:00Z"));
  private static final List<String> EXPRESSIONS =
      List.of("0 0/30 * * * *", "0 30 2 * * *", "0 0 3 * * *");

  /** An instance, and when it was up. */
  private final class Node {
    final boolean hasAttributes = catchUp.isOn();
    final Instance instance =
        new Instance(Duration.ofMillis(random.nextLong(-MAX_SKEW, MAX_SKEW)), cron);
    final long from = now();
    long to = Long.MAX_VALUE;
  }

  private final class Run {
    final long start = now();
    final CompletableFuture<Void> body = new CompletableFuture<>();
    Node node;
    long scheduled;
    long end = Long.MAX_VALUE;
    boolean isCutOff;
  }

  private record Outage(long from, long to) {}

  private final List<Node> nodes = new ArrayList<>();
  private final List<Run> started = new ArrayList<>();
  private final List<Outage> outages = new ArrayList<>();
  private Random random;
  private Cron cron;
  private long window;

  static LongStream seeds() {
    long first = Long.getLong("jobs.seed", 0);
    long count = Long.getLong("jobs.seeds", System.getProperty("jobs.seed") == null ? 24 : 1);
    return LongStream.range(first, first + count);
  }

  @ParameterizedTest(name = "replay with -Djobs.seed={0}")
  @MethodSource("seeds")
  void anyFaults_eachTimeStartsIfItCan_andIsRepeatedOnlyOnceAfterACutOff(long seed) {
    random = new Random(seed * 0x9E3779B97F4A7C15L);
    cron = new Cron(new CronTrigger(EXPRESSIONS.get((int) (seed % 3)), BERLIN), BERLIN);
    window = random.nextLong(5 * MINUTE, 50 * MINUTE);
    work = this::run;
    long change = CHANGES.get((int) (seed % 2)).toEpochMilli() - BEGIN.toEpochMilli();
    long period = next(next(0)) - next(0);
    List<Long> times =
        LongStream.iterate(next(change - PERIODS / 2 * period), this::next)
            .limit(PERIODS)
            .boxed()
            .toList();
    advanceTo(times.get(0) - MINUTE);
    startNode(); // Its first run creates the record.
    for (long scheduled : times.subList(1, PERIODS)) {
      for (int i = 0; i < 5; i++) {
        long offset =
            random.nextInt(3) == 0
                ? random.nextLong(-MINUTE, MINUTE)
                : random.nextLong(-5 * MINUTE, window);
        after(scheduled + offset - now(), this::fault);
      }
    }

    advanceTo(times.get(PERIODS - 1) + window + MINUTE);

    assertThat(started)
        .allMatch(run -> times.contains(run.scheduled) || run.scheduled > times.get(PERIODS - 1));
    times.forEach(this::check);
  }

  private long next(long millis) {
    return cron.next(BEGIN.toEpochMilli() + millis) - BEGIN.toEpochMilli();
  }

  private void after(long millis, Runnable action) {
    time.schedule(Duration.ofMillis(millis), action);
  }

  // ---- what happens

  private CompletableFuture<?> run() {
    JobRecord.Run recorded = JobRecord.parse(stored).lastRun();
    assertThat(recorded.result()).isEqualTo(Result.RUNNING);
    Run run = new Run();
    run.node = nodes.get(Integer.parseInt(recorded.instance().replace("instance-", "")) - 1);
    run.scheduled = recorded.atStart().from() - BEGIN.toEpochMilli();
    started.add(run);
    after(
        random.nextLong(random.nextInt(8) == 0 ? 40 * MINUTE : 8 * MINUTE),
        () -> end(run, random.nextInt(5) == 0));
    return run.body;
  }

  private void end(Run run, boolean fails) {
    run.end = Math.min(run.end, now());
    if (fails) {
      run.body.completeExceptionally(new IllegalStateException("planned"));
    } else {
      run.body.complete(null);
    }
  }

  private List<Node> up() {
    return nodes.stream().filter(node -> node.to > now()).toList();
  }

  private void fault() {
    List<Node> up = up();
    if (random.nextInt(5) == 0 && outage == null) {
      long length = random.nextLong(random.nextBoolean() ? MINUTE : window);
      outages.add(new Outage(now(), now() + length));
      disconnectAll(true);
      after(length, () -> disconnectAll(false));
    } else if (random.nextInt(3) >= up.size()) {
      startNode();
    } else {
      stop(up.get(random.nextInt(up.size())));
    }
  }

  private void disconnectAll(boolean isDown) {
    outage = isDown ? away : null;
    up().forEach(node -> node.instance.disconnect(isDown));
  }

  private void startNode() {
    catchUp = random.nextInt(6) == 0 ? CatchUp.OFF : new CatchUp(window, true);
    Node node = new Node();
    node.instance.disconnect(outage != null);
    nodes.add(node);
  }

  private void stop(Node node) {
    node.to = now();
    if (random.nextBoolean()) {
      node.instance.kill();
    } else {
      node.instance.stop();
    }
    for (Run run : started) {
      if (run.node == node && !run.body.isDone()) {
        run.isCutOff = true;
        end(run, /* fails= */ true);
      }
    }
  }

  // ---- what must hold

  private void check(long scheduled) {
    String name = "the runs for " + BEGIN.plusMillis(scheduled);
    List<Run> own = started.stream().filter(run -> run.scheduled == scheduled).toList();
    assertThat(own)
        .as(name)
        .hasSizeLessThanOrEqualTo(2)
        .allMatch(run -> run.start >= scheduled - MAX_SKEW && run.start <= scheduled + window);
    long latest = Math.min(scheduled + window, next(scheduled) - MAX_SKEW);
    if (own.isEmpty()) {
      boolean isInARun =
          started.stream()
              .anyMatch(
                  run ->
                      run.start <= scheduled + MAX_SKEW && recordedBy(run) >= scheduled - MAX_SKEW);
      assertThat(isInARun || !couldStart(scheduled, latest)).as(name + " are missing").isTrue();
      return;
    }
    Run first = own.get(0);
    if (own.size() == 2) {
      assertThat(first.node.hasAttributes && (first.isCutOff || hasOutage(first.start, first.end)))
          .as(name + " are too many")
          .isTrue();
    }
    if (first.isCutOff && first.node.hasAttributes) {
      long repeated = own.size() == 2 ? Math.min(latest, own.get(1).start) : latest;
      assertThat(couldStart(first.end + LEASE, repeated))
          .as(name + " lack a prompt repetition")
          .isFalse();
    }
  }

  /** A run covers the times until it records its end, which it retries during its lease. */
  private long recordedBy(Run run) {
    return hasOutage(run.end, run.end) ? run.end + LEASE : run.end;
  }

  private boolean hasOutage(long from, long to) {
    return outages.stream().anyMatch(each -> each.from <= to && from <= each.to);
  }

  /** Returns whether an instance with the attributes and Redis were up together for a minute. */
  private boolean couldStart(long from, long to) {
    return LongStream.iterate(from, at -> at + MINUTE <= to, at -> at + SECOND)
        .filter(at -> !hasOutage(at, at + MINUTE))
        .anyMatch(
            at ->
                nodes.stream()
                    .anyMatch(
                        node -> node.hasAttributes && node.from <= at && at + MINUTE <= node.to));
  }
}
