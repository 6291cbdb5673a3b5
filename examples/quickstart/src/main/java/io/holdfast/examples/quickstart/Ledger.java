package io.holdfast.examples.quickstart;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * A file that several processes read, change and write back: the resource that the lock protects.
 *
 * <p>A page is written to a temporary file that is then renamed, so readers always see a complete
 * page, even if the writer is killed. This makes a single write atomic, but not the sequence of
 * reading and writing.
 *
 * <p>It can also check fencing tokens: {@link #read(long)} and {@link #write(long, long)} reject a
 * token smaller than the highest they have seen. Reading passes the token, too: otherwise an older
 * owner could still write between a newer owner's read and write. Check and access are one atomic
 * step under a file lock of the operating system, which is released when its process ends. Only one
 * thread of a process may use it at a time.
 */
final class Ledger {

  private final Path file;

  private Ledger(Path file) {
    this.file = file;
  }

  /** Opens an existing ledger. */
  static Ledger at(Path file) {
    return new Ledger(file);
  }

  /** Creates a ledger without updates. */
  static Ledger create(Path file) {
    Ledger ledger = new Ledger(file);
    ledger.write(new Page(0, 0));
    return ledger;
  }

  // ---- without fencing tokens

  Page read() {
    try {
      return Page.parse(Files.readString(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Replaces the page. If two processes write, the later one wins. */
  void write(Page page) {
    Path beside = file.resolveSibling(file.getFileName() + "." + ProcessHandle.current().pid());
    try {
      Files.writeString(beside, page.asText());
      Files.move(beside, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  // ---- with fencing tokens

  /**
   * Returns the total to the owner with that fencing token.
   *
   * @throws StaleTokenException if a later owner has used the ledger
   */
  long read(long fencingToken) {
    try (FileChannel channel = openGuard();
        FileLock guard = channel.lock()) {
      Page page = readUnder(guard, fencingToken);
      write(new Page(page.total(), fencingToken));
      return page.total();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Sets the total, for the owner with that fencing token.
   *
   * @throws StaleTokenException if a later owner has used the ledger; nothing is written then
   */
  void write(long total, long fencingToken) {
    try (FileChannel channel = openGuard();
        FileLock guard = channel.lock()) {
      readUnder(guard, fencingToken);
      write(new Page(total, fencingToken));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The lock is on a separate file because writing replaces the file of the page. */
  private FileChannel openGuard() throws IOException {
    return FileChannel.open(
        file.resolveSibling(file.getFileName() + ".guard"),
        StandardOpenOption.CREATE,
        StandardOpenOption.WRITE);
  }

  private Page readUnder(FileLock guard, long fencingToken) {
    if (!guard.isValid()) {
      throw new IllegalStateException("the ledger's lock file is gone");
    }
    Page page = read();
    if (fencingToken < page.highestToken()) {
      throw new StaleTokenException(fencingToken, page.highestToken());
    }
    return page;
  }
}
