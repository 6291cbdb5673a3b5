package io.holdfast.examples.quickstart;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class MainTest {

  @Test
  void lockingCode_showsTheStatementsThatTheWorkerRunsUnderTheLock() throws IOException {
    Path worker = Path.of("src/main/java/io/holdfast/examples/quickstart/Worker.java");
    String withoutMessages = Files.readString(worker).replaceAll("send\\(.*;", "");

    String block = Main.LOCKING_CODE.substring(Main.LOCKING_CODE.indexOf("try ("));

    assertThat(withoutMessages).containsIgnoringWhitespaces(block);
  }
}
