package io.holdfast.examples.executablejar;

import static org.awaitility.Awaitility.await;

import io.holdfast.examples.executablejar.Journal.Event;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Two instances of the service with leaders and jobs, and what an operator does to them. */
final class BlueAndGreen implements AutoCloseable {

  static final List<String> NAMES = List.of("blue", "green");

  /** The type of the event that follows a switch, and names the instance that is no longer live. */
  static final String STANDBY = "standby";

  /** The type of the event that names an instance whose process has ended. */
  static final String EXITED = "exited";

  final Journal journal;

  private final Path folder;
  private final String[] arguments;
  private final Map<String, Instance> instances = new HashMap<>();
  private final List<Instance> started = new ArrayList<>();
  private final Set<String> terminated = new HashSet<>();
  private String live = "green";

  BlueAndGreen(Path folder, String... arguments) {
    this.folder = folder;
    this.arguments = arguments;
    this.journal = Instance.journal(folder);
  }

  static String otherThan(String name) {
    return NAMES.get(1 - NAMES.indexOf(name));
  }

  /** Returns the instance whose consumer has started last. */
  String leader() {
    List<Event> starts = journal.events(LeadingConsumer.STARTS);
    return starts.get(starts.size() - 1).instance();
  }

  void switchLiveInstance() {
    String former = live;
    live = otherThan(former);
    journal.add(Deployment.LIVE, live);
    journal.add(STANDBY, former);
  }

  void stepDown(String name) throws IOException {
    if (!terminated.contains(name)) {
      journal.add("stepDown", name);
      instances.get(name).send("step down");
    }
  }

  void terminate(String name) {
    journal.add("SIGTERM", name);
    terminated.add(name);
    instances.get(name).terminate();
  }

  /**
   * Starts the instances that do not run. Waits until records are processed, and the live instance
   * runs the jobs and polls.
   */
  void recover() throws IOException, InterruptedException {
    for (String name : NAMES) {
      if (terminated.remove(name)) {
        instances.get(name).awaitExit();
        journal.add(EXITED, name);
        instances.remove(name).close();
      }
      if (!instances.containsKey(name)) {
        instances.put(name, new Instance(folder, name, arguments));
        started.add(instances.get(name));
      }
    }
    instances.values().forEach(instance -> instance.awaitEvent(LeadingConsumer.READY));
    int seen = journal.events().size();
    awaitAfter(seen, "a record", event -> event.type().equals(LeadingConsumer.RECORD));
    awaitAfter(
        seen,
        "a job on " + live,
        event -> event.type().equals(ConditionalJobs.EACH_SECOND) && event.instance().equals(live));
    await("polling on " + live).atMost(Instance.TIMEOUT).until(this::isLiveInstancePolling);
  }

  private boolean isLiveInstancePolling() {
    List<Event> polling =
        journal.events().stream()
            .filter(event -> List.of(LiveLeader.BEGINS, LiveLeader.ENDS).contains(event.type()))
            .toList();
    Event last = polling.isEmpty() ? null : polling.get(polling.size() - 1);
    return last != null && last.type().equals(LiveLeader.BEGINS) && last.instance().equals(live);
  }

  /** Returns the lines that all processes have logged, including those that have ended. */
  List<String> log() {
    return started.stream().flatMap(instance -> instance.output().lines()).toList();
  }

  /** Waits for an event that follows the given number of events. */
  void awaitAfter(int seen, String description, Predicate<Event> isWanted) {
    await(description)
        .atMost(Instance.TIMEOUT)
        .until(() -> journal.events().stream().skip(seen).anyMatch(isWanted));
  }

  @Override
  public void close() {
    instances.values().forEach(Instance::close);
    journal.events().forEach(System.out::println);
  }
}
