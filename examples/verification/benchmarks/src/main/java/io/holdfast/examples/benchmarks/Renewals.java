package io.holdfast.examples.benchmarks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiFunction;

/**
 * Many leases of one client, renewed each second: commands, CPU time of client and server, heap.
 */
final class Renewals implements Case {

  private static final Duration LEASE_TIME = Duration.ofSeconds(3);
  private static final int MAX_ROUNDS = 3;

  /** Renewals run their code rarely, so the warm-up is longer, and renews three times as often. */
  private static final Duration WARM_UP_LEASE_TIME = Duration.ofSeconds(1);

  private static final int WARM_UP_FACTOR = 10;

  private record Holder(String name, BiFunction<ServerProcess, Duration, LeaseHolder> opener) {}

  private static final List<Holder> HOLDERS =
      List.of(
          new Holder(Contender.HOLDFAST.name(), HoldfastLeases::open),
          new Holder(Contender.REDISSON.name(), RedissonLeases::open),
          new Holder("raw batches", RawLeases::open));

  @Override
  public String title() {
    return "leases renewed each second";
  }

  @Override
  public void run(Lab lab, Report report) throws Exception {
    int leases = lab.effort().renewedLeases;
    String what = "%,d leases renewed each second: ".formatted(leases);
    Series commands = new Series(what + "commands", "commands/s");
    Series cpu = new Series(what + "client CPU", "% of a core");
    Series serverCpu = new Series(what + "server CPU", "µs a renewal");
    Series allocated = new Series(what + "allocation", "MB/s");
    Series heap = new Series(what + "heap", "B a lease");
    Series lost = new Series(what + "lost", "leases");
    List<Holder> holders = new ArrayList<>(HOLDERS);
    OtherVersion other = lab.other();
    if (other != null) {
      holders.add(new Holder(OtherVersion.NAME, other::leases));
    }
    try (CommandStats stats = CommandStats.of(lab.real())) {
      for (Holder holder : holders) {
        stats.flush();
        warmUp(lab, holder);
      }
      Rounds.interleave(
          Math.min(MAX_ROUNDS, lab.effort().rounds),
          holders,
          holder -> {
            stats.flush();
            try (LeaseHolder holding = holder.opener.apply(lab.real(), LEASE_TIME)) {
              heap.add(holder.name, bytesOfEach(holding, leases));
              long scripts = stats.scripts();
              long renewals = stats.renewals();
              Duration serverEarlier = stats.cpu();
              Usage earlier = Usage.now();
              Pause.of(lab.effort().watched);
              Usage used = Usage.now().since(earlier);
              Duration serverUsed = stats.cpu().minus(serverEarlier);
              commands.add(holder.name, (stats.scripts() - scripts) / used.seconds());
              cpu.add(holder.name, 100.0 * used.cpuNanos() / used.nanos());
              allocated.add(holder.name, used.allocatedBytes() / 1e6 / used.seconds());
              serverCpu.add(
                  holder.name,
                  serverUsed.toNanos() / 1e3 / Math.max(1, stats.renewals() - renewals));
              lost.add(holder.name, (double) (leases - Math.min(stats.keys(), holding.held())));
            }
          });
    }
    List.of(commands, cpu, serverCpu, allocated, heap, lost).forEach(report::add);
    String ours = Contender.HOLDFAST.name();
    report.add(
        Row.measured(
            what + "commands/s", Report.figure(commands.median(ours)), Report.medians(commands)));

    List.of(cpu, serverCpu, allocated, heap).forEach(found -> report.add(againstRedisson(found)));

    double mostLost = Collections.max(lost.rounds(ours));
    report.add(
        Row.checked(what + "lost", Report.figure(mostLost), mostLost == 0, Report.medians(lost)));
  }

  /** Without this, most of the client's CPU time would be that of the JIT compiler. */
  private static void warmUp(Lab lab, Holder holder) throws Exception {
    try (LeaseHolder holding = holder.opener.apply(lab.real(), WARM_UP_LEASE_TIME)) {
      holding.acquire(lab.effort().renewedLeases);
      Pause.of(lab.effort().warmUp.multipliedBy(WARM_UP_FACTOR));
    }
  }

  /**
   * Measures only the second half of the leases: the first includes the client's initialization.
   */
  private static double bytesOfEach(LeaseHolder holding, int leases) throws Exception {
    int half = leases / 2;
    holding.acquire(leases - half);
    long before = Usage.heapBytes();
    holding.acquire(half);
    return (double) (Usage.heapBytes() - before) / half;
  }

  private static Row againstRedisson(Series found) {
    String ours = Contender.HOLDFAST.name();
    double ratio = found.ratio(ours, Contender.REDISSON.name());
    return Row.measured(
        found.title(),
        Report.times(ratio),
        "%s %s, %s %s"
            .formatted(
                ours, Report.figure(found.median(ours)), Report.medians(found), found.unit()));
  }
}
