package io.holdfast.examples.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ConcurrentModificationException;
import org.junit.jupiter.api.Test;

class ExitStatusTest {

  private final ByteArrayOutputStream output = new ByteArrayOutputStream();

  private int run(ExitStatus.Example example) {
    PrintStream err = new PrintStream(output, true, StandardCharsets.UTF_8);
    return ExitStatus.of("show", err, ConcurrentModificationException.class, example);
  }

  private String output() {
    return output.toString(StandardCharsets.UTF_8).strip();
  }

  @Test
  void example_returnsItsOwnStatus() {
    assertThat(run(() -> ExitStatus.FAILURE)).isEqualTo(ExitStatus.FAILURE);
    assertThat(output()).isEmpty();
  }

  @Test
  void invalidArguments_printTheMessageAndTheHelpCommand() {
    int status =
        run(() -> {
          throw new IllegalArgumentException("--workers needs a value");
        });

    assertThat(status).isEqualTo(ExitStatus.USAGE_ERROR);
    assertThat(output()).isEqualTo("show: --workers needs a value. See examples/run show --help");
  }

  @Test
  void expectedException_printsItsMessage() {
    int status =
        run(() -> {
          throw new ConcurrentModificationException("no Redis there");
        });

    assertThat(status).isEqualTo(ExitStatus.USAGE_ERROR);
    assertThat(output()).isEqualTo("show: no Redis there");
  }

  @Test
  void interrupt_returnsTheStatusOfSigint() {
    int status =
        run(() -> {
          throw new InterruptedException();
        });

    assertThat(status).isEqualTo(ExitStatus.INTERRUPTED);
  }

  @Test
  void unexpectedException_isRethrown() {
    assertThatThrownBy(() ->
            run(() -> {
              throw new IllegalStateException("a fault");
            }))
        .isInstanceOf(IllegalStateException.class);
  }
}
