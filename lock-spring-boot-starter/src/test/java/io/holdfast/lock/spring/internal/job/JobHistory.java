package io.holdfast.lock.spring.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spi.JobReply;
import io.holdfast.lock.spring.CurrentJob;
import io.holdfast.lock.spring.internal.job.JobReport.Result;
import io.holdfast.lock.spring.internal.job.JobSchedule.Cron;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import org.springframework.scheduling.support.CronTrigger;

/**
 * Twelve periods of a cron job with the real timers and locks in virtual time. Instances with wrong
 * clocks start, stop and die, Redis has outages, and daylight saving time begins or ends. The
 * faults depend only on the seed, so the same history can be played with and without {@code
 * catchUp}. Conditions can change, throw and hang, and other tasks can keep a scheduler busy.
 */
final class JobHistory extends JobFixture {

  static final long MAX_SKEW = 25 * SECOND;
  static final long LEASE = 30 * SECOND;
  private static final int PERIODS = 12;

  private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");
  private static final List<Instant> CHANGES =
      List.of(Instant.parse("2026-10-25T01:00:00Z"), Instant.parse("2027-03-28T01:00:00Z"));
  private static final List<String> EXPRESSIONS =
      List.of("0 0/30 * * * *", "0 30 2 * * *", "0 0 3 * * *");
  private static final List<String> MOVED_EXPRESSIONS =
      List.of("0 20/30 * * * *", "0 30 0 * * *", "0 0 1 * * *");

  /** An instance, and when it was up. */
  final class Node {
    final boolean hasAttributes = catchUp.isOn();
    final Cron cron = deployed;
    final boolean hasEarlierTimes = !cron.equals(usual);
    final Instance instance =
        new Instance(Duration.ofMillis(random.nextLong(-MAX_SKEW, MAX_SKEW)), cron);
    final long from = now();
    long to = Long.MAX_VALUE;

    /** When a reply first showed a run, by the scheduled time of that run. */
    final Map<Long, Long> seenAt = new HashMap<>();

    /** When its condition was false, threw or hung, or its scheduler was busy. */
    private final List<Range> troubles = new ArrayList<>();

    private Flag flag = Flag.TRUE;
    long hangsUntil;

    /** What the evaluation that is ending has read when it began; null during a call. */
    private Flag read;

    private boolean isEvaluating;

    Node() {
      instance.condition = this::evaluate;
      instance.evaluator = this::evaluateBetweenCalls;
    }

    private boolean evaluate() {
      if (read == null && TimerCall.current(instance.job) == null) {
        violations.add(this + " has evaluated its condition on the scheduler, outside a call");
      }
      Flag result = read == null ? flag : read;
      if (result == Flag.THROWS) {
        throw new IllegalStateException("planned");
      }
      return result == Flag.TRUE;
    }

    /** The result of an evaluation that hangs is outdated when it arrives. */
    private void evaluateBetweenCalls(Runnable evaluation) {
      if (isEvaluating) {
        violations.add(this + " has two evaluations in progress");
      }
      isEvaluating = true;
      Flag atBegin = flag;
      after(
          Math.max(0, hangsUntil - now()),
          () -> {
            isEvaluating = false;
            read = atBegin;
            evaluation.run();
            read = null;
          });
    }

    boolean couldStart(long begin, long end) {
      return hasAttributes
          && from <= begin
          && end <= to
          && troubles.stream().noneMatch(each -> each.from <= end && begin <= each.to);
    }

    @Override
    public String toString() {
      return "instance-" + (nodes.indexOf(this) + 1);
    }
  }

  private enum Flag {
    TRUE,
    FALSE,
    THROWS
  }

  final class Run {
    final long start = now();
    final CompletableFuture<Void> body = new CompletableFuture<>();
    Node node;
    long scheduled;
    long end = Long.MAX_VALUE;
    boolean isCutOff;
  }

  private record Range(long from, long to) {}

  final List<Run> started = new ArrayList<>();

  /** Collected, because the code under test catches what a condition or a job throws. */
  final List<String> violations = new ArrayList<>();

  final long window;

  /** The scheduled times of the usual expression. */
  final List<Long> times;

  private final List<Node> nodes = new ArrayList<>();
  private final List<Range> outages = new ArrayList<>();

  /** The times whose writes Redis has lost. */
  private final List<Range> losses = new ArrayList<>();

  private final long seed;
  private final boolean hasCatchUp;
  private final Random random;
  private final Cron usual;
  private Cron deployed;
  private boolean hasWorkers;

  /** Plans a history. Even with {@code catchUp}, some instances lack the attributes. */
  JobHistory(long seed, boolean hasCatchUp) {
    this.seed = seed;
    this.hasCatchUp = hasCatchUp;
    random = new Random(seed * 0x9E3779B97F4A7C15L);
    usual = oneOf(EXPRESSIONS);
    deployed = usual;
    window = random.nextLong(5 * MINUTE, 50 * MINUTE);
    work = this::run;
    onReply = this::noteSeenRun;
    long change = CHANGES.get((int) (seed % 2)).toEpochMilli() - BEGIN.toEpochMilli();
    long period = next(next(0)) - next(0);
    times =
        LongStream.iterate(next(change - PERIODS / 2 * period), this::next)
            .limit(PERIODS)
            .boxed()
            .toList();
    advanceTo(times.get(0) - MINUTE);
    startNode(); // Its first run creates the record.
    for (int i = 0; i < 5; i++) {
      inEachPeriod(this::fault);
    }
  }

  /** Adds rollbacks of Redis and of the expression, and workers, which never become ready. */
  JobHistory withRollbacksAndWorkers() {
    hasWorkers = true;
    inEachPeriod(this::rollBackLater);
    inEachPeriod(this::deploy);
    return this;
  }

  /** Adds conditions that are false, throw or hang, and long tasks on the schedulers. */
  JobHistory withConditionsAndBusySchedulers() {
    for (int i = 0; i < 3; i++) {
      inEachPeriod(this::trouble);
    }
    return this;
  }

  JobHistory play() {
    advanceTo(times.get(PERIODS - 1) + window + MINUTE);
    return this;
  }

  private Cron oneOf(List<String> expressions) {
    return new Cron(new CronTrigger(expressions.get((int) (seed % 3)), BERLIN), BERLIN);
  }

  long next(long millis) {
    return usual.next(BEGIN.toEpochMilli() + millis) - BEGIN.toEpochMilli();
  }

  private void inEachPeriod(Runnable action) {
    for (long scheduled : times.subList(1, PERIODS)) {
      long offset =
          random.nextInt(3) == 0
              ? random.nextLong(-MINUTE, MINUTE)
              : random.nextLong(-5 * MINUTE, window);
      after(scheduled + offset - now(), action);
    }
  }

  private void after(long millis, Runnable action) {
    time.schedule(Duration.ofMillis(millis), action);
  }

  // ---- what happens

  private CompletableFuture<?> run() {
    JobRecord.Run recorded = JobRecord.parse(stored).lastRun();
    assertThat(recorded.result()).isEqualTo(Result.RUNNING);
    Run run = new Run();
    run.node = node(recorded.instance());
    run.scheduled = recorded.atStart().from() - BEGIN.toEpochMilli();
    assertThat(CurrentJob.scheduledTime()).contains(BEGIN.plusMillis(run.scheduled));
    started.add(run);
    if (run.node.flag != Flag.TRUE) {
      violations.add(run.node + " has started a run although its condition is " + run.node.flag);
    }
    SplittableRandom own = new SplittableRandom(seed + run.scheduled);
    after(
        own.nextLong(own.nextInt(8) == 0 ? 40 * MINUTE : 8 * MINUTE),
        () -> end(run, own.nextInt(5) == 0));
    return run.body;
  }

  private Node node(String name) {
    return nodes.get(Integer.parseInt(name.replace("instance-", "")) - 1);
  }

  private void noteSeenRun(JobReply reply) {
    JobRecord.Run last = JobRecord.parse(reply.record()).lastRun();
    if (last != null) {
      node(reply.client()).seenAt.putIfAbsent(last.atStart().from() - BEGIN.toEpochMilli(), now());
    }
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
      outages.add(new Range(now(), now() + length));
      disconnectAll(true);
      after(length, () -> disconnectAll(false));
    } else if (random.nextInt(3) >= up.size()) {
      startNode();
    } else {
      stop(up.get(random.nextInt(up.size())));
    }
  }

  /** Affects one instance, or all instances as a shared flag does. */
  private void trouble() {
    long length = random.nextLong(random.nextBoolean() ? 2 * MINUTE : 2 * window);
    int kind = random.nextInt(4);
    boolean isShared = random.nextBoolean();
    for (Node node : up()) {
      if (isShared || random.nextBoolean()) {
        node.troubles.add(new Range(now(), now() + length));
        switch (kind) {
          case 0 -> node.instance.executor.occupy(length);
          case 1 -> node.hangsUntil = Math.max(node.hangsUntil, now() + length);
          default -> {
            node.flag = kind == 2 ? Flag.FALSE : Flag.THROWS;
            after(length, () -> node.flag = Flag.TRUE);
          }
        }
      }
    }
  }

  private void disconnectAll(boolean isDown) {
    outage = isDown ? away : null;
    up().forEach(node -> node.instance.disconnect(isDown));
  }

  private void startNode() {
    catchUp = random.nextInt(6) == 0 || !hasCatchUp ? CatchUp.OFF : new CatchUp(window, true);
    ready = new CompletableFuture<>();
    if (!hasWorkers || random.nextInt(4) > 0) {
      ready.complete(null);
    }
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

  private void rollBackLater() {
    String snapshot = stored;
    long savedAt = now();
    after(
        random.nextLong(5 * MINUTE),
        () -> {
          losses.add(new Range(savedAt, now()));
          restore(snapshot);
        });
  }

  /** Sometimes moves the expression, and always moves it back. */
  private void deploy() {
    boolean isMoved = !deployed.equals(usual);
    if (isMoved || random.nextInt(4) == 0) {
      deployed = isMoved ? usual : oneOf(MOVED_EXPRESSIONS);
      up().forEach(this::stop);
      startNode();
    }
  }

  // ---- what has happened

  /** Lists the events around a time, in milliseconds since that time. */
  String describe(long at) {
    StringJoiner text = new StringJoiner("\n");
    BiConsumer<String, Range> add =
        (name, range) -> {
          long to = Math.min(range.to, now());
          if (range.from <= at + window && at - window <= to) {
            text.add("%s from %s to %s".formatted(name, range.from - at, to - at));
          }
        };
    nodes.forEach(node -> add.accept(node + " with " + node.cron, new Range(node.from, node.to)));
    nodes.forEach(node -> node.troubles.forEach(range -> add.accept("trouble on " + node, range)));
    started.forEach(run -> add.accept("run on " + run.node, new Range(run.start, run.end)));
    outages.forEach(range -> add.accept("outage", range));
    losses.forEach(range -> add.accept("lost writes", range));
    return text.toString();
  }

  List<Run> runsFor(long scheduled) {
    return started.stream().filter(run -> run.scheduled == scheduled).toList();
  }

  boolean passedDuringARun(long scheduled) {
    return started.stream()
        .anyMatch(
            run -> run.start <= scheduled + MAX_SKEW && recordedBy(run) >= scheduled - MAX_SKEW);
  }

  /** Returns whether the call for an earlier time has waited for its scheduler, and then run. */
  boolean passedBeforeALateCall(long scheduled) {
    return started.stream()
        .anyMatch(run -> run.scheduled < scheduled && run.start >= scheduled - MAX_SKEW);
  }

  /** Returns whether Redis has lost the start of the run by that time. */
  boolean isLostBy(Run run, long millis) {
    return losses.stream()
        .anyMatch(each -> each.from <= run.start && run.start <= each.to && each.to <= millis);
  }

  /** Returns whether Redis has lost what was written at some time in the range. */
  boolean hasLoss(long from, long to) {
    return losses.stream().anyMatch(each -> each.from <= to && from <= each.to);
  }

  /** A run covers the times until it records its end, which it retries during its lease. */
  private long recordedBy(Run run) {
    return hasOutage(run.end, run.end) ? run.end + LEASE : run.end;
  }

  boolean hasOutage(long from, long to) {
    return outages.stream().anyMatch(each -> each.from <= to && from <= each.to);
  }

  /** Returns whether Redis and an untroubled instance with the attributes were up for a minute. */
  boolean couldStart(long from, long to) {
    return LongStream.iterate(from, at -> at + MINUTE <= to, at -> at + SECOND)
        .filter(at -> !hasOutage(at, at + MINUTE))
        .anyMatch(at -> nodes.stream().anyMatch(node -> node.couldStart(at, at + MINUTE)));
  }
}
