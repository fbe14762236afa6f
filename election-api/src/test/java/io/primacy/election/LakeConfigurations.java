package io.primacy.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.io.TempDir;

/** Reads configurations of a node with the provider {@code lake}. */
abstract class LakeConfigurations {

  static final Map<String, String> GOOD =
      Map.of(
          "election.node", "n1",
          "election.provider", "lake",
          "election.lake.connect", "db1:2181");

  @TempDir Path directory;

  ElectionsConfig parse(Map<String, String> keysAndValues) {
    return new ServicePath(directory)
        .offering("a", LakeProvider.class.getName())
        .in(() -> ElectionsConfig.parse(keysAndValues));
  }

  List<String> problems(Map<String, String> keysAndValues) {
    List<String> problems =
        assertThrows(ConfigurationException.class, () -> parse(keysAndValues)).problems();
    problems.forEach(problem -> {
      assertEquals(".", problem.substring(problem.length() - 1), problem);
      assertThat(problem).doesNotContain("..");
    });
    return problems;
  }

  static Map<String, String> with(String... keysAndValues) {
    Map<String, String> all = new TreeMap<>(GOOD);
    for (int i = 0; i < keysAndValues.length; i += 2) {
      all.put(keysAndValues[i], keysAndValues[i + 1]);
    }
    return all;
  }
}
