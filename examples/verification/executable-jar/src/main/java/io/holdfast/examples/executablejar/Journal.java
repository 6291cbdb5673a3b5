package io.holdfast.examples.executablejar;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Component;

/**
 * A file to which a test and its services append events. Each event is one write, so the file has
 * the events of all processes in their real order. Thread-safe.
 */
@Component
final class Journal {

  /** One line of the file. */
  record Event(Instant time, String instance, String type, String detail) {

    static Event parse(String line) {
      String[] fields = line.split("\t", -1);
      return new Event(Instant.parse(fields[0]), fields[1], fields[2], fields[3]);
    }
  }

  private final Path file;
  private final String instance;

  Journal(@Value("${journal}") String file, @Value("${instance}") String instance) {
    this.file = Path.of(file);
    this.instance = instance;
  }

  /** Returns the name of the process that writes through this object. */
  String instance() {
    return instance;
  }

  void add(String type, Object detail) {
    String line = "%s\t%s\t%s\t%s\n".formatted(Instant.now(), instance, type, detail);
    // Unlike a channel, this stream also works on an interrupted thread.
    try (OutputStream out = new FileOutputStream(file.toFile(), /* append= */ true)) {
      out.write(line.getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the events that have been written completely. */
  List<Event> events() {
    try {
      String text = Files.exists(file) ? Files.readString(file) : "";
      return text.substring(0, text.lastIndexOf('\n') + 1).lines().map(Event::parse).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  List<Event> events(String type) {
    return events().stream().filter(event -> event.type().equals(type)).toList();
  }
}
