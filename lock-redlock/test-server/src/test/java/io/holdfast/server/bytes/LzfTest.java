package io.holdfast.server.bytes;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.testing.Seeds;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LzfTest {

  /**
   * Expected bytes are from a real server; the lengths are those at which liblzf writes past its
   * limit.
   */
  @ParameterizedTest
  @CsvSource({
    "a, 21, 016161e00a00",
    "a, 22, 016161e00a000061",
    "a, 23, 016161e00a00016161",
    "ab, 22, 02616261e00a01",
    "abc, 23, 0361626361e00a02",
    "abc, 25, 0361626361e00a02016361",
  })
  void compress_repeatedText_returnsTheSameBytesAsRedis(String part, int length, String hex) {
    byte[] text = Bytes.of(part.repeat(length).substring(0, length)).array();
    Lzf lzf = new Lzf();

    int size = lzf.compress(text, 0, length, length - 4);

    assertThat(HexFormat.of().formatHex(lzf.output(), 0, size)).isEqualTo(hex);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void decompress_compressedText_returnsTheOriginal(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Lzf lzf = new Lzf();
    for (int i = 0; i < Seeds.scaled(2_000); i++) {
      byte[] text = repetitiveText(random);

      int size = lzf.compress(text, 0, text.length, text.length);

      if (size > 0) {
        byte[] compressed = Arrays.copyOf(lzf.output(), size);
        assertThat(Lzf.decompress(compressed, text.length))
            .describedAs("seed %d, text %d", seed, i)
            .isEqualTo(text);
      }
    }
  }

  private static byte[] repetitiveText(SplittableRandom random) {
    byte[] text = new byte[1 + random.nextInt(20_000)];
    int letters = 1 + random.nextInt(256);
    for (int i = 0; i < text.length; i++) {
      text[i] = (byte) random.nextInt(letters);
    }
    int period = 1 + random.nextInt(text.length);
    for (int i = period; random.nextBoolean() && i < text.length; i++) {
      text[i] = text[i - period];
    }
    return text;
  }

  @Test
  void compress_textWithoutRepetition_returnsZero() {
    byte[] text = new byte[200];
    for (int i = 0; i < text.length; i++) {
      text[i] = (byte) i;
    }

    assertThat(new Lzf().compress(text, 0, text.length, text.length - 4)).isZero();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "05", // A literal run of six bytes that is missing.
        "2000", // A reference before the start.
        "016161e0", // A long reference without its length.
        "016161e00a", // A reference without its distance.
        "016161e00a00", // The text is longer than announced.
      })
  void decompress_invalidInput_returnsNull(String hex) {
    assertThat(Lzf.decompress(HexFormat.of().parseHex(hex), 5)).isNull();
  }
}
