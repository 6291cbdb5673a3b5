package io.holdfast.lock.redlock;

import io.holdfast.lock.testkit.VirtualRuntime;
import io.holdfast.server.commands.connection.ConnectionCommandGroup;
import io.holdfast.server.commands.generic.GenericCommandGroup;
import io.holdfast.server.commands.pubsub.PubSubCommandGroup;
import io.holdfast.server.commands.server.ServerCommandGroup;
import io.holdfast.server.commands.sortedsets.SortedSetCommandGroup;
import io.holdfast.server.commands.strings.StringCommandGroup;
import io.holdfast.server.engine.Engine;
import io.holdfast.server.engine.command.CommandSpec;
import io.holdfast.server.engine.command.CommandTable;
import io.holdfast.server.engine.command.Session;
import io.holdfast.server.engine.config.ServerConfig;
import io.holdfast.server.scripting.ScriptCommandGroup;
import io.holdfast.server.simulation.VirtualHost;
import io.holdfast.server.simulation.VirtualPeer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A master in virtual time. It uses the engine of the embedded server, so that it runs the
 * production scripts, and its clock may run at a different rate.
 */
final class SimulatedServer {

  /** Declared once, because tests start thousands of servers. */
  private static final List<CommandSpec> COMMANDS =
      Stream.of(
              StringCommandGroup.specs(),
              SortedSetCommandGroup.specs(),
              GenericCommandGroup.specs(),
              ConnectionCommandGroup.specs())
          .flatMap(List::stream)
          .toList();

  private final VirtualRuntime time;
  private final String name;
  private final List<Runnable> onStart = new ArrayList<>();
  private final List<Subscriber> subscribers = new ArrayList<>();
  private VirtualHost host;
  private Engine engine;
  private long clockAt;
  private double clockRate = 1;
  private long startedAt;
  private Duration jumped = Duration.ZERO; // Since the start.
  private int starts;
  private boolean running = true;

  private record Subscriber(Session session, Consumer<String> onMessage) {}

  SimulatedServer(VirtualRuntime time, String name) {
    this.time = time;
    this.name = name;
    boot();
  }

  private void boot() {
    host = new VirtualHost(name.hashCode() + (long) starts);
    // The wall clock continues, independent of jumps before the restart.
    host.advance(Duration.ofNanos(time.nanoTime()));
    CommandTable commands = new CommandTable().add(COMMANDS);
    ServerConfig config = new ServerConfig();
    config.load("protected-mode", "no"); // The addresses of its clients are not local.
    engine = new Engine(host, config, commands);
    commands
        .addLazily(new PubSubCommandGroup(engine.pubSub(), engine.events()))
        .addLazily(new ScriptCommandGroup(engine))
        .addLazily(new ServerCommandGroup(engine, () -> {}));
    clockAt = time.nanoTime();
    startedAt = time.nanoTime();
    jumped = Duration.ZERO;
    starts++;
  }

  String address() {
    return "redis://" + name;
  }

  String runId() {
    return name + " started for the " + starts + ". time";
  }

  /** Returns the uptime by its wall clock, as Redis calculates it. */
  Duration uptime() {
    return Duration.ofNanos(time.nanoTime() - startedAt).plus(jumped);
  }

  /** Returns how many commands it has run, including those in scripts. */
  long commandCount() {
    return engine.stats().commands().values().stream().mapToLong(command -> command.calls()).sum();
  }

  boolean isRunning() {
    return running;
  }

  /** Makes the server's clock run {@code rate} times as fast as the true time from now on. */
  void clockRate(double rate) {
    catchUp();
    clockRate = rate;
  }

  /** Moves its wall clock. */
  void jump(Duration by) {
    jumped = jumped.plus(by);
    host.jump(by);
  }

  /** Stops the server. All connections are lost. */
  void kill() {
    running = false;
    subscribers.clear();
    onStart.forEach(Runnable::run);
  }

  /** Stops the server if it is running, and starts it without data. */
  void restart() {
    kill();
    boot();
    running = true;
    onStart.forEach(Runnable::run);
  }

  /** Stops the server if it is running, and starts it with its data. */
  void restartWithData() {
    kill();
    startedAt = time.nanoTime();
    starts++;
    running = true;
    onStart.forEach(Runnable::run);
  }

  /** Registers a task that runs after each start and stop. */
  void onStart(Runnable task) {
    onStart.add(task);
  }

  Session connect(String address) {
    return engine.connect(new VirtualPeer(address));
  }

  void subscribe(List<String> channels, Consumer<String> onMessage) {
    Session session = connect("subscriber");
    channels.forEach(channel -> exchange(session, "SUBSCRIBE", channel));
    subscribers.add(new Subscriber(session, onMessage));
  }

  /** Runs a command on a separate connection. */
  String command(String... words) {
    return exchange(connect("operator"), words);
  }

  /** Runs a command and returns the reply in wire format. */
  String exchange(Session session, String... words) {
    catchUp();
    StringBuilder request = new StringBuilder("*" + words.length + "\r\n");
    for (String word : words) {
      request.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
    }
    byte[] raw = request.toString().getBytes(StandardCharsets.ISO_8859_1);
    session.receive(raw, 0, raw.length);
    String reply = read(session);
    List.copyOf(subscribers).forEach(SimulatedServer::deliver);
    return reply;
  }

  private static void deliver(Subscriber subscriber) {
    if (!subscriber.session().output().hasRemaining()) {
      return; // As nearly always.
    }
    String text = read(subscriber.session());
    String[] lines = text.split("\r\n", -1);
    for (int i = 0; i + 4 < lines.length; i++) {
      if (lines[i].equals("message")) {
        subscriber.onMessage().accept(lines[i + 4]);
      }
    }
  }

  private static String read(Session session) {
    var output = session.output();
    int length = output.remaining();
    String text = StandardCharsets.ISO_8859_1.decode(output).toString();
    session.sent(length);
    return text;
  }

  private void catchUp() {
    long now = time.nanoTime();
    host.advance(Duration.ofNanos((long) ((now - clockAt) * clockRate)));
    clockAt = now;
  }
}
