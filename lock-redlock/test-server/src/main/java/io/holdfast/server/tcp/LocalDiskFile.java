package io.holdfast.server.tcp;

import io.holdfast.server.host.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A file of the machine that is open for writing. */
final class LocalDiskFile implements DiskFile {

  private final FileChannel channel;
  private final Executor engine;
  private final Supplier<Executor> behind;
  // Prevents that closing the file interrupts a sync.
  private final Lock syncing = new ReentrantLock();
  private long size;

  LocalDiskFile(FileChannel channel, Executor engine, Supplier<Executor> behind)
      throws IOException {
    this.channel = channel;
    this.engine = engine;
    this.behind = behind;
    this.size = channel.size();
    channel.position(size);
  }

  @Override
  public void write(byte[] source, int offset, int length) throws IOException {
    ByteBuffer left = ByteBuffer.wrap(source, offset, length);
    while (left.hasRemaining()) {
      size += channel.write(left);
    }
  }

  @Override
  public long size() {
    return size;
  }

  @Override
  public void truncate(long newSize) throws IOException {
    channel.truncate(newSize);
    size = newSize;
  }

  @Override
  public void sync() throws IOException {
    syncing.lock();
    try {
      // The only relevant metadata is the length, which is synced with the content.
      channel.force(false);
    } finally {
      syncing.unlock();
    }
  }

  @Override
  public void syncBehind(Consumer<@Nullable IOException> done) {
    behind
        .get()
        .execute(() -> {
          IOException failure = failureOfSync();
          engine.execute(() -> done.accept(failure));
        });
  }

  private @Nullable IOException failureOfSync() {
    try {
      sync();
      return null;
    } catch (IOException e) {
      return e;
    }
  }

  @Override
  public void close() throws IOException {
    syncing.lock();
    try {
      channel.close();
    } finally {
      syncing.unlock();
    }
  }
}
