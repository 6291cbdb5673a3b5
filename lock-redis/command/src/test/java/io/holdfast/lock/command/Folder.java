package io.holdfast.lock.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The folder in which the scripts of a test work, and through which they talk to it. */
record Folder(Path path) {

  /** Writes its process id into {@code pid}, and ends only by a signal or with the folder. */
  static final String ENDLESS = "echo $$ > pid; while [ -e pid ]; do sleep 0.1; done";

  /** Waits until the test creates {@code proceed} or deletes the folder. */
  static final String AWAIT_TEST = "while [ -d \"$PWD\" ] && [ ! -e proceed ]; do sleep 0.1; done";

  void write(String file, String text) throws IOException {
    Files.writeString(path.resolve(file), text);
  }

  boolean has(String file) {
    return Files.exists(path.resolve(file));
  }

  String read(String file) throws IOException {
    return has(file) ? Files.readString(path.resolve(file)) : "";
  }

  /** Waits until a file has a whole line, and returns its content. */
  String await(String file) {
    return Command.eventually().until(() -> read(file), text -> text.endsWith("\n")).strip();
  }

  /** Waits for {@link #ENDLESS}, and returns its process. */
  ProcessHandle awaitProcess() {
    return ProcessHandle.of(Long.parseLong(await("pid"))).orElseThrow();
  }
}
