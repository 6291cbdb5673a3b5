package io.holdfast.server.tcp;

import io.holdfast.server.host.Disk;
import io.holdfast.server.host.DiskFile;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A disk that can be full, fail or lose power. It remembers how much of each file has been synced.
 * File names always survive a power failure, which most file systems do not guarantee but nearly
 * always do.
 */
final class FaultyDisk implements Disk {

  private final Disk disk;
  private final Map<String, Synced> synced = new HashMap<>();
  private @Nullable String trouble;

  /** How much of a file has been synced, independent of its name. */
  private static final class Synced {
    private long size;
  }

  FaultyDisk(Disk disk) {
    this.disk = disk;
  }

  /** Makes all changes of files fail with a message; null makes them work again. */
  void reject(@Nullable String message) {
    trouble = message;
  }

  /** Removes the data that was not synced. Nothing can be written any more. */
  void losePower() throws IOException {
    trouble = "The power is gone";
    for (Map.Entry<String, Synced> file : synced.entrySet()) {
      String path = file.getKey();
      long size = file.getValue().size;
      if (disk.exists(path) && disk.size(path) > size) {
        disk.truncate(path, size);
      }
    }
  }

  private void requireHealth() throws IOException {
    if (trouble != null) {
      throw new IOException(trouble);
    }
  }

  @Override
  public InputStream open(String path) throws IOException {
    return disk.open(path);
  }

  @Override
  public DiskFile create(String path) throws IOException {
    requireHealth();
    Synced nothing = new Synced();
    synced.put(path, nothing);
    return new File(disk.create(path), nothing);
  }

  @Override
  public DiskFile append(String path) throws IOException {
    requireHealth();
    DiskFile file = disk.append(path);
    Synced before =
        synced.computeIfAbsent(
            path,
            any -> {
              Synced all = new Synced();
              all.size = file.size();
              return all;
            });
    return new File(file, before);
  }

  @Override
  public void overwrite(String path, byte[] content) throws IOException {
    requireHealth();
    disk.overwrite(path, content);
    // The file is so small that it always has either the old or the new content.
    synced.remove(path);
  }

  @Override
  public boolean exists(String path) {
    return disk.exists(path);
  }

  @Override
  public boolean claim(String path) throws IOException {
    return disk.claim(path);
  }

  @Override
  public long size(String path) throws IOException {
    return disk.size(path);
  }

  @Override
  public void truncate(String path, long size) throws IOException {
    requireHealth();
    disk.truncate(path, size);
  }

  @Override
  public void rename(String from, String to) throws IOException {
    requireHealth();
    disk.rename(from, to);
    Synced moved = synced.remove(from);
    if (moved == null) {
      synced.remove(to);
    } else {
      synced.put(to, moved);
    }
  }

  @Override
  public void delete(String path) throws IOException {
    disk.delete(path);
    synced.remove(path);
  }

  @Override
  public void makeDirectory(String path) throws IOException {
    requireHealth();
    disk.makeDirectory(path);
  }

  @Override
  public List<String> list(String directory) throws IOException {
    return disk.list(directory);
  }

  @Override
  public void syncDirectory(String directory) throws IOException {
    requireHealth();
    disk.syncDirectory(directory);
  }

  /** An open file on this disk. */
  private final class File implements DiskFile {

    private final DiskFile file;
    private final Synced soFar;

    File(DiskFile file, Synced soFar) {
      this.file = file;
      this.soFar = soFar;
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
      requireHealth();
      file.write(source, offset, length);
    }

    @Override
    public long size() {
      return file.size();
    }

    @Override
    public void truncate(long size) throws IOException {
      requireHealth();
      file.truncate(size);
      soFar.size = Math.min(soFar.size, size);
    }

    @Override
    public void sync() throws IOException {
      requireHealth();
      long size = file.size();
      file.sync();
      isSynced(size);
    }

    @Override
    public void syncBehind(Consumer<@Nullable IOException> done) {
      long size = file.size();
      file.syncBehind(failure -> {
        if (trouble != null) {
          done.accept(new IOException(trouble));
          return;
        }
        if (failure == null) {
          isSynced(size);
        }
        done.accept(failure);
      });
    }

    private void isSynced(long size) {
      soFar.size = Math.max(soFar.size, size);
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
