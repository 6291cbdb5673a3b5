package io.holdfast.examples.persistencelab;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A server program. Both accept the same directives. */
enum Program {
  THIS("test server") {
    @Override
    List<String> command() {
      // A heap for a million keys from the start, so that resizing does not distort the
      // measurement.
      List<String> command = new ArrayList<>();
      command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
      command.addAll(List.of("-XX:+UseSerialGC", "-Xms1500m", "-Xmn1g", "-Xshare:auto"));
      command.addAll(compilerOptions());
      command.addAll(List.of("-cp", System.getProperty("java.class.path")));
      command.add("io.holdfast.server.embedded.Main");
      return command;
    }
  },
  REAL("redis-server") {
    @Override
    List<String> command() {
      return List.of("redis-server");
    }
  };

  private final String title;

  Program(String title) {
    this.title = title;
  }

  String title() {
    return title;
  }

  /** The command that starts it, to which directives can be added. */
  abstract List<String> command();

  /** The embedded server, and {@code redis-server} if it is installed. */
  static List<Program> available() {
    return Stream.of(values()).filter(Program::isAvailable).toList();
  }

  /** The options with which this JVM limits its compilers, as it does in a test. */
  private static List<String> compilerOptions() {
    return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(option -> option.startsWith("-XX:TieredStopAtLevel="))
        .toList();
  }

  private boolean isAvailable() {
    if (this == THIS) {
      return true;
    }
    try {
      new ProcessBuilder("redis-server", "--version")
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .start();
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
