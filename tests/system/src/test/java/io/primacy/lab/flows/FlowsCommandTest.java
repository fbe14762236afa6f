package io.primacy.lab.flows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.lab.Main;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

@Tag("soak")
class FlowsCommandTest {

  @ParameterizedTest
  @ValueSource(strings = {"postgres", "mysql"})
  @Timeout(300)
  void noFlowOrTransferIsLostOrProcessedTwice(String backend) {
    StringWriter out = new StringWriter();
    CommandLine command = Main.commandLine("flows").setOut(new PrintWriter(out, true));
    assertEquals(0, command.execute("flows", "--backend", backend), out::toString);
    assertThat(out.toString())
        .contains("1000 of 1000 flows", "600 of 600", "5000 of 5000", "50 of 50");
  }
}
