package io.holdfast.server.simulation;

import io.holdfast.server.host.Disk;
import io.holdfast.server.host.DiskFile;
import io.holdfast.server.host.Host;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory disk that loses unsynced data in a power failure. Not thread-safe.
 *
 * <p>The disk has two tables of file names: the table that the process sees, and the durable table.
 * Changes to the first table are recorded in a journal, and a sync applies the journal to the
 * durable table. A power failure applies a random part of the journal, and truncates each file at a
 * random position after the synced part.
 *
 * <p>This is how a journaling file system behaves, so tests find a missing sync of a directory.
 * Unlike some file systems, this disk never leaves garbage after the last sync.
 */
public final class VirtualDisk implements Disk {

  private static final long UNLIMITED = Long.MAX_VALUE;

  /** The effect of one call on the table of names. */
  private interface Change {
    void apply(Map<String, VirtualFile> names);
  }

  private final RandomGenerator entropy;
  private final Host host;
  private NavigableMap<String, VirtualFile> names = new TreeMap<>();
  private Map<String, VirtualFile> durableNames = new TreeMap<>();
  private final List<Change> journal = new ArrayList<>();
  private Duration syncTime = Duration.ofMillis(1);
  private long room = UNLIMITED;
  private boolean failing;
  private boolean failingSyncs;
  private long operations;
  private long powerFailsAt = UNLIMITED;
  private @Nullable Map<String, byte[]> afterwards;

  /**
   * Creates an empty disk.
   *
   * @param entropy decides what a power failure leaves
   * @param host schedules the ends of syncs
   */
  VirtualDisk(RandomGenerator entropy, Host host) {
    this.entropy = entropy;
    this.host = host;
  }

  // ---- faults

  /** Fills the disk, or frees space again. */
  public void full(boolean isFull) {
    room = isFull ? 0 : UNLIMITED;
  }

  /** Sets the free space in bytes. */
  public void room(long bytes) {
    room = bytes;
  }

  /** Makes all writes fail after a part of the data, or work again. */
  public void failWrites(boolean fail) {
    failing = fail;
  }

  /** Makes all syncs fail, or work again. */
  public void failSyncs(boolean fail) {
    failingSyncs = fail;
  }

  /** Sets the duration of a sync in the background. */
  public void syncTime(Duration time) {
    syncTime = time;
  }

  /** Returns the number of operations that have changed something. */
  public long operations() {
    return operations;
  }

  /**
   * Schedules a power failure during the operation that follows that number of operations. The
   * process does not notice. {@link #isPowerLost} tells the test, which must ignore all later
   * replies.
   */
  public void losePowerAfter(long further) {
    powerFailsAt = operations + further + 1;
  }

  /** Returns whether the power has failed. */
  public boolean isPowerLost() {
    return afterwards != null;
  }

  /**
   * Causes a power failure if there was none, and restores power: files have lost what was not
   * durable, and other faults are healed.
   */
  public void crash() {
    Map<String, byte[]> left = afterwards == null ? leftByPowerFailure() : afterwards;
    names = new TreeMap<>();
    left.forEach((name, content) -> names.put(name, VirtualFile.durable(content)));
    durableNames = new TreeMap<>(names);
    journal.clear();
    afterwards = null;
    powerFailsAt = UNLIMITED;
    room = UNLIMITED;
    failing = false;
    failingSyncs = false;
  }

  private Map<String, byte[]> leftByPowerFailure() {
    Map<String, VirtualFile> survivors = new TreeMap<>(durableNames);
    journal
        .subList(0, entropy.nextInt(journal.size() + 1))
        .forEach(change -> change.apply(survivors));
    Map<String, byte[]> left = new TreeMap<>();
    survivors.forEach((name, file) -> left.put(name, file.leftByPowerFailure(entropy)));
    return left;
  }

  /** Counts an operation. The power may fail before it takes effect. */
  private void operation() {
    if (++operations == powerFailsAt) {
      afterwards = leftByPowerFailure();
    }
  }

  // ---- names

  private void change(Change change) {
    operation();
    change.apply(names);
    journal.add(change);
  }

  private void carryOver() {
    journal.forEach(change -> change.apply(durableNames));
    journal.clear();
  }

  private VirtualFile file(String path) throws IOException {
    VirtualFile file = names.get(path);
    if (file == null) {
      throw new IOException(path + ": No such file or directory");
    }
    return file;
  }

  @Override
  public InputStream open(String path) throws IOException {
    return new ByteArrayInputStream(file(path).content());
  }

  @Override
  public DiskFile create(String path) throws IOException {
    return make(path);
  }

  @Override
  public DiskFile append(String path) throws IOException {
    VirtualFile file = names.get(path);
    return file == null ? make(path) : new Open(file);
  }

  private DiskFile make(String path) throws IOException {
    if (room == 0) {
      throw new IOException("No space left on device");
    }
    VirtualFile file = new VirtualFile();
    change(table -> table.put(path, file));
    return new Open(file);
  }

  @Override
  public boolean exists(String path) {
    return names.containsKey(path);
  }

  /** There are no other servers. */
  @Override
  public boolean claim(String path) {
    return true;
  }

  @Override
  public long size(String path) throws IOException {
    return file(path).size();
  }

  @Override
  public void truncate(String path, long size) throws IOException {
    operation();
    file(path).truncate(size);
  }

  @Override
  public void rename(String from, String to) throws IOException {
    file(from);
    change(table -> {
      VirtualFile file = table.remove(from);
      if (file != null) {
        table.put(to, file);
      }
    });
  }

  @Override
  public void delete(String path) {
    if (names.containsKey(path)) {
      change(table -> table.remove(path));
    }
  }

  @Override
  public void makeDirectory(String path) {
    if (!names.containsKey(path)) {
      VirtualFile directory = new VirtualFile();
      change(table -> table.put(path, directory));
    }
  }

  @Override
  public List<String> list(String directory) {
    String prefix = directory.equals("/") ? "/" : directory + "/";
    return names.tailMap(prefix).keySet().stream()
        .takeWhile(name -> name.startsWith(prefix))
        .map(name -> name.substring(prefix.length()))
        .filter(name -> name.indexOf('/') < 0)
        .toList();
  }

  @Override
  public void syncDirectory(String directory) throws IOException {
    operation();
    rejectSync();
    carryOver();
  }

  private void rejectSync() throws IOException {
    if (failingSyncs) {
      throw new IOException("Input/output error");
    }
  }

  /** A file that is open for writing. */
  private final class Open implements DiskFile {

    private final VirtualFile file;

    Open(VirtualFile file) {
      this.file = file;
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
      int fits = (int) Math.min(length, failing ? entropy.nextInt(length + 1) : room);
      file.write(source, offset, fits);
      room -= room == UNLIMITED ? 0 : fits;
      operation(); // A power failure leaves a random part of this write.
      if (failing) {
        throw new IOException("Input/output error");
      }
      if (fits < length) {
        throw new IOException("No space left on device");
      }
    }

    @Override
    public long size() {
      return file.size();
    }

    @Override
    public void truncate(long size) {
      operation();
      file.truncate(size);
    }

    @Override
    public void sync() throws IOException {
      operation();
      rejectSync();
      file.sync(file.size());
      carryOver(); // The journal makes names durable in order.
    }

    @Override
    public void syncBehind(Consumer<@Nullable IOException> done) {
      long size = file.size();
      host.after(
          syncTime,
          () -> {
            operation();
            if (failingSyncs) {
              done.accept(new IOException("Input/output error"));
            } else {
              file.sync(size);
              carryOver();
              done.accept(null);
            }
          });
    }

    @Override
    public void close() {}
  }
}
