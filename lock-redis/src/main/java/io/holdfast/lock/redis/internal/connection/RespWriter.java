package io.holdfast.lock.redis.internal.connection;

import io.holdfast.lock.redis.internal.script.Words;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;

/** Writes the parts of a command in the Redis protocol (RESP). */
final class RespWriter {

  private RespWriter() {}

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Writes a bulk string. */
  static void write(ByteBuf out, String text) {
    header(out, '$', ByteBufUtil.utf8Bytes(text));
    out.writeCharSequence(text, StandardCharsets.UTF_8);
    endLine(out);
  }

  /** Writes a number that is not negative as a bulk string. */
  static void write(ByteBuf out, int number) {
    header(out, '$', digits(number));
    writeDecimal(out, number);
    endLine(out);
  }

  /** Writes the type and the number of elements or bytes that follow. */
  static void header(ByteBuf out, char type, int count) {
    out.writeByte(type);
    writeDecimal(out, count);
    endLine(out);
  }

  static void endLine(ByteBuf out) {
    out.writeShort('\r' << Byte.SIZE | '\n');
  }

  private static void writeDecimal(ByteBuf out, int number) {
    if (number >= 10) {
      writeDecimal(out, number / 10);
    }
    out.writeByte('0' + number % 10);
  }

  private static int digits(int number) {
    return number < 10 ? 1 : 1 + digits(number / 10);
  }

  /** Writes each word as a bulk string. */
  static void writeEach(ByteBuf out, Words words) {
    byte[] before = bytes(words.prefix());
    byte[] after = bytes(words.suffix() + "\r\n");
    Chunk chunk = new Chunk(out);
    for (int i = 0; i < words.size(); i++) {
      String middle = words.middle(i);
      int length = ByteBufUtil.utf8Bytes(middle);
      chunk.add('$');
      chunk.addDecimal(before.length + length + after.length - 2);
      chunk.add('\r');
      chunk.add('\n');
      chunk.add(before);
      chunk.add(middle);
      chunk.add(after);
    }
    chunk.flush();
  }

  /** Writes {@link Words#toLines()} as one bulk string. */
  static void writeLines(ByteBuf out, Words words) {
    byte[] before = bytes(words.prefix());
    byte[] after = bytes(words.suffix() + '\n');
    int length = words.size() * (before.length + after.length) - 1;
    for (int i = 0; i < words.size(); i++) {
      length += ByteBufUtil.utf8Bytes(words.middle(i));
    }
    header(out, '$', length);
    Chunk chunk = new Chunk(out);
    for (int i = 0; i < words.size(); i++) {
      chunk.add(before);
      chunk.add(words.middle(i));
      chunk.add(after);
    }
    chunk.flush();
    endLine(out.writerIndex(out.writerIndex() - 1));
  }

  /** Collects small parts, because each call of a {@link ByteBuf} costs more than its few bytes. */
  private static final class Chunk {
    private static final int SIZE = 512;
    private static final char FIRST_AFTER_ASCII = 128;

    private final ByteBuf out;
    private final byte[] bytes = new byte[SIZE];
    private int size;

    Chunk(ByteBuf out) {
      this.out = out;
    }

    void add(int one) {
      if (size == SIZE) {
        flush();
      }
      bytes[size++] = (byte) one;
    }

    void add(byte[] more) {
      for (byte one : more) {
        add(one);
      }
    }

    void add(String text) {
      for (int i = 0; i < text.length(); i++) {
        if (text.charAt(i) >= FIRST_AFTER_ASCII) {
          flush();
          ByteBufUtil.writeUtf8(out, text, i, text.length());
          return;
        }
        add(text.charAt(i));
      }
    }

    void addDecimal(int number) {
      if (number >= 10) {
        addDecimal(number / 10);
      }
      add('0' + number % 10);
    }

    void flush() {
      out.writeBytes(bytes, 0, size);
      size = 0;
    }
  }
}
