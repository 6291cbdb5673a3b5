package io.holdfast.server.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.embedded.InMemoryRedis;
import java.net.URI;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sequences run in any order, so none may depend on what ran before it. */
@Tag("ci")
class SequenceRunnerIT {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SET k v                                  | GET k
          config set hash-max-listpack-entries 128 | CONFIG GET hash-max-listpack-entries
          ACL SETUSER alice                        | ACL USERS
          SCRIPT LOAD "return 1"                   | EVALSHA e0e1f9fabfc9d4800c877a703b823ac0578ff8db 0
          EVAL "return 1" 0                        | EVALSHA e0e1f9fabfc9d4800c877a703b823ac0578ff8db 0
          FUNCTION LOAD "#!lua name=l\\nredis.register_function('f', function() end)" | FCALL f 0
          """)
  void play_afterAnotherSequence_hasTheSameTranscript(String change, String read) {
    try (InMemoryRedis redis = InMemoryRedis.builder().start();
        SequenceRunner runner = new SequenceRunner(redis.port())) {
      String alone = runner.play(sequence(read), 2);
      runner.play(sequence(change), 2);

      assertThat(runner.play(sequence(read), 2)).isEqualTo(alone);
    }
  }

  private static Sequence sequence(String... lines) {
    return new Sequence(URI.create("test"), 1, Stream.of(lines).map(Step::parse).toList());
  }
}
