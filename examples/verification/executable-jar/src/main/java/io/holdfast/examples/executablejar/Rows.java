package io.holdfast.examples.executablejar;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;

/** A table that several processes share, with a file for each row. Each call is atomic. */
final class Rows {

  private final Path folder;

  /** Opens a table in the folder of the journal. */
  Rows(String journal, String table) {
    this.folder = Path.of(journal).resolveSibling(table);
  }

  Optional<String> find(String key) {
    try {
      return Optional.of(Files.readString(folder.resolve(key)));
    } catch (NoSuchFileException _) {
      return Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns false if the key is taken. */
  boolean insert(String key, String value) {
    try {
      Files.createLink(folder.resolve(key), draftOf(value));
      return true;
    } catch (FileAlreadyExistsException _) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void update(String key, String value) {
    try {
      Files.move(draftOf(value), folder.resolve(key), StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path draftOf(String value) throws IOException {
    return Files.writeString(Files.createTempFile(Files.createDirectories(folder), ".", ""), value);
  }
}
