package io.holdfast.server.tcp;

import io.holdfast.server.host.Disk;
import io.holdfast.server.host.DiskFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The machine's file system. Slow operations run on a background thread. */
final class LocalDisk implements Disk, AutoCloseable {

  private final Executor engine;
  // Created on first use, because many servers write no files.
  private @Nullable ExecutorService behind;
  private final List<FileChannel> claims = new ArrayList<>();

  /**
   * Creates the disk of a server.
   *
   * @param engine runs tasks on the event loop thread
   */
  LocalDisk(Executor engine) {
    this.engine = engine;
  }

  @Override
  public InputStream open(String path) throws IOException {
    try {
      return Files.newInputStream(FilePaths.of(path));
    } catch (NoSuchFileException e) {
      throw new IOException(path + ": No such file or directory", e);
    }
  }

  @Override
  public DiskFile create(String path) throws IOException {
    return writable(path, StandardOpenOption.TRUNCATE_EXISTING);
  }

  @Override
  public DiskFile append(String path) throws IOException {
    // Not APPEND, which does not support truncation; the channel is positioned at the end instead.
    return writable(path, StandardOpenOption.READ);
  }

  private DiskFile writable(String path, StandardOpenOption further) throws IOException {
    FileChannel channel =
        FileChannel.open(
            FilePaths.of(path), StandardOpenOption.CREATE, StandardOpenOption.WRITE, further);
    return new LocalDiskFile(channel, engine, this::behind);
  }

  private Executor behind() {
    if (behind == null) {
      behind =
          Executors.newSingleThreadExecutor(task -> {
            Thread thread = new Thread(task, "holdfast-server-disk");
            thread.setDaemon(true);
            return thread;
          });
    }
    return behind;
  }

  /**
   * Written in place, because many file systems wait for the disk when a renamed file replaces
   * another.
   */
  @Override
  public void overwrite(String path, byte[] content) throws IOException {
    try (FileChannel channel =
        FileChannel.open(FilePaths.of(path), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      long former = channel.size();
      // The rest of the old content is overwritten by line breaks in the same write, and then
      // truncated.
      byte[] padded = Arrays.copyOf(content, (int) Math.max(former, content.length));
      Arrays.fill(padded, content.length, padded.length, (byte) '\n');
      ByteBuffer left = ByteBuffer.wrap(padded);
      while (left.hasRemaining()) {
        channel.write(left);
      }
      if (former > content.length) {
        channel.truncate(content.length);
      }
    }
  }

  @Override
  public boolean exists(String path) {
    return Files.exists(FilePaths.of(path));
  }

  /**
   * Locks a separate file, because a lock on the file itself would be lost when it is written or
   * replaced.
   */
  @Override
  public boolean claim(String path) throws IOException {
    FileChannel channel =
        FileChannel.open(
            FilePaths.of(path + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      if (channel.tryLock() != null) {
        claims.add(channel);
        return true;
      }
    } catch (OverlappingFileLockException e) {
      // Another server of this JVM holds the lock.
    }
    channel.close();
    return false;
  }

  @Override
  public long size(String path) throws IOException {
    return Files.size(FilePaths.of(path));
  }

  @Override
  public void truncate(String path, long size) throws IOException {
    try (FileChannel channel = FileChannel.open(FilePaths.of(path), StandardOpenOption.WRITE)) {
      channel.truncate(size);
    }
  }

  @Override
  public void rename(String from, String to) throws IOException {
    Files.move(
        FilePaths.of(from),
        FilePaths.of(to),
        StandardCopyOption.REPLACE_EXISTING,
        StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public void delete(String path) throws IOException {
    Files.deleteIfExists(FilePaths.of(path));
  }

  @Override
  public void makeDirectory(String path) throws IOException {
    try {
      Files.createDirectory(FilePaths.of(path));
    } catch (FileAlreadyExistsException e) {
      if (!Files.isDirectory(FilePaths.of(path))) {
        throw e;
      }
    }
  }

  @Override
  public List<String> list(String directory) throws IOException {
    if (!Files.isDirectory(FilePaths.of(directory))) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(FilePaths.of(directory))) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  @Override
  public void syncDirectory(String directory) throws IOException {
    try (FileChannel channel = FileChannel.open(FilePaths.of(directory), StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  /** Ends the background thread after its tasks, and releases the locks. */
  @Override
  public void close() {
    claims.forEach(TcpServer::closeQuietly);
    if (behind != null) {
      behind.shutdown();
    }
  }
}
