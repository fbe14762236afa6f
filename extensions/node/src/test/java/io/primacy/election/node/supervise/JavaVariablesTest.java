package io.primacy.election.node.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JavaVariablesTest {

  @ParameterizedTest
  @CsvSource({"JAVA_TOOL_OPTIONS, 1", "JDK_JAVA_OPTIONS, 2", "_JAVA_OPTIONS, 134"})
  void theAdviceNamesTheVariableButNotItsValue(String variable, int exitCode) {
    assertThat(JavaVariables.explainFailedStart(exitCode, Map.of(variable, "-Dkey=secret")))
        .get()
        .asString()
        .contains("-- env " + variable + "=")
        .doesNotContain("secret");
  }

  @Test
  void anotherCauseGetsNoAdvice() {
    assertThat(JavaVariables.explainFailedStart(1, Map.of("JAVA_TOOL_OPTIONS", " "))).isEmpty();
    assertThat(JavaVariables.explainFailedStart(78, Map.of("JAVA_TOOL_OPTIONS", "-ea"))).isEmpty();
    assertThat(JavaVariables.explainFailedStart(143, Map.of("JAVA_TOOL_OPTIONS", "-ea"))).isEmpty();
  }
}
