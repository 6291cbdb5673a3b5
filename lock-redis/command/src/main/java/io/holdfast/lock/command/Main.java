package io.holdfast.lock.command;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.LockException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.util.List;
import java.util.Map;

/** The entry point of the command {@code holdfast}. */
public final class Main {

  private Main() {}

  /**
   * Runs the command and exits with its status.
   *
   * @param args the arguments; {@code --help} describes them
   * @throws InterruptedException never, because nothing interrupts the main thread
   */
  public static void main(String[] args) throws InterruptedException {
    Signals signals = new Signals();
    signals.useDefaults();
    Map<String, String> environment = Launcher.originalEnvironment();
    Launcher.hiddenProperties(environment).forEach(System.getProperties()::putIfAbsent);
    // To load the classes of these events takes longer than most commands.
    System.setProperty("io.lettuce.core.jfr", "false");
    System.setProperty("io.netty.jfr.enabled", "false");
    // Otherwise picocli looks for JDBC, java.time and Groovy, which no option needs.
    System.setProperty("picocli.converters.excludes", ".*");
    System.setProperty("picocli.disable.closures", "true");
    Output output =
        new Output(
            new FileOutputStream(FileDescriptor.out), new FileOutputStream(FileDescriptor.err));
    signals.exit(execute(args, environment, output, signals));
  }

  /** Runs a command line, reports its failure, and returns its exit status. */
  static int execute(
      String[] args, Map<String, String> environment, Output output, Signal.Source signals) {
    try {
      return dispatch(Arguments.parse(environment, args), environment, output, signals);
    } catch (CommandException e) {
      output.report(e.getMessage());
      return e.status();
    } catch (IllegalArgumentException e) { // An invalid lock name or address.
      output.report(e.getMessage());
      return CommandException.USAGE;
    } catch (BackendException | LockException | UnsupportedOperationException e) {
      output.report(e.getMessage());
      return CommandException.UNAVAILABLE;
    } catch (InterruptedException | RuntimeException | Error e) {
      // The JVM would exit with 1, which means that another client holds the lock.
      output.report("Unexpected failure: " + e);
      return CommandException.INTERNAL;
    }
  }

  private static int dispatch(
      Arguments arguments, Map<String, String> environment, Output output, Signal.Source signals)
      throws InterruptedException {
    if (arguments.has(Option.VERSION)) {
      output.print("holdfast " + Main.class.getPackage().getImplementationVersion() + "\n");
      return 0;
    }
    List<String> operands = arguments.operands();
    if (arguments.has(Option.HELP) || operands.isEmpty()) {
      output.print(help(operands));
      return arguments.has(Option.HELP) ? 0 : CommandException.USAGE;
    }
    Connection connection = new Connection(arguments, environment, output);
    return switch (arguments.command()) {
      case RUN -> new Run(arguments, environment, output).run(connection, signals);
      case LS -> new Inspection(arguments, connection, output).list();
      case SHOW -> new Inspection(arguments, connection, output).show();
      case RELEASE -> new Inspection(arguments, connection, output).release();
      case WATCH -> new Inspection(arguments, connection, output).watch();
      case COMPLETION -> {
        output.print(Syntax.completion());
        yield 0;
      }
      case HELP -> {
        output.print(help(operands.subList(1, operands.size())));
        yield 0;
      }
    };
  }

  private static String help(List<String> topic) {
    return Syntax.help(topic.isEmpty() ? null : Subcommand.named(topic.get(0)));
  }
}
