package io.holdfast.lock.redis.internal.connection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.redis.internal.script.Words;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class WordsTest {

  private final Words words = new Words("<", new String[] {"a", "größe"}, ">");
  private final ByteBuf out = Unpooled.buffer();

  @Test
  void writeEach_writesABulkStringForEach_withItsLengthInBytes() {
    RespWriter.writeEach(out, words);

    assertThat(out.toString(UTF_8)).isEqualTo("$3\r\n<a>\r\n$9\r\n<größe>\r\n");
  }

  @Test
  void writeEach_manyAndLongWords_writesTheSameAsOneByOne() {
    Words many = new Words("{", new String[] {"x".repeat(1_500), "b".repeat(600) + "😀", ""}, "}");
    ByteBuf oneByOne = Unpooled.buffer();
    Arrays.stream(many.toArray()).forEach(word -> RespWriter.write(oneByOne, word));

    RespWriter.writeEach(out, many);

    assertThat(out).isEqualTo(oneByOne);
  }

  @Test
  void writeLines_writesOneBulkString() {
    RespWriter.writeLines(out, words);

    assertThat(out.toString(UTF_8)).isEqualTo("$13\r\n" + words.toLines() + "\r\n");
  }
}
