package io.primacy.election;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The settings below {@code election.move-from}. */
class MoveFromConfigTest extends LakeConfigurations {

  private static Map<String, String> moving(String... more) {
    Map<String, String> keys = with(more);
    keys.putIfAbsent("election.move-from.provider", "lake");
    keys.putIfAbsent("election.move-from.lake.connect", "old:2181");
    return keys;
  }

  @Test
  void theOldStoreHasItsOwnSettingsAndTheSameNamespace() {
    ElectionsConfig config = parse(moving("election.namespace", "shop"));

    ElectionsConfig old = config.asClientOnly().moveFrom().orElseThrow();
    assertThat(old.settings().get(LakeProvider.CONNECT)).isEqualTo("old:2181");
    assertThat(config.settings().get(LakeProvider.CONNECT)).isEqualTo("db1:2181");
    assertThat(old.namespace()).isEqualTo("shop");
    assertThat(old.closesAtShutdown()).isFalse();
    assertThat(parse(GOOD).moveFrom()).isEmpty();
  }

  @Test
  void theOldStoreCanHaveAnotherNamespaceAndItsSecretsStayHidden() {
    ElectionsConfig config =
        parse(
            moving(
                "election.move-from.namespace", "before",
                "election.move-from.lake.password", "open sesame"));

    assertThat(config.moveFrom().orElseThrow().namespace()).isEqualTo("before");
    assertThat(config.toString()).contains("old:2181").doesNotContain("sesame");
  }

  @ParameterizedTest
  @CsvSource({
    "move-from.provider, lakes, check primacy.election.move-from.provider",
    "move-from.namespace, a/b, primacy.election.move-from.namespace = 'a/b'",
    "move-from.lake.conect, x, Closest: primacy.election.move-from.lake.connect",
    "move-from.timing.lease, 5s, primacy.election.move-from.timing.lease is not a setting",
    "move-from, lake, Closest: primacy.election.move-from.provider",
    "move_from.provider, lake, Closest: primacy.election.move-from.provider",
  })
  void aMistakeGetsOneError(String key, String value, String expected) {
    assertThat(problems(moving("election." + key, value)))
        .singleElement()
        .asString()
        .containsIgnoringCase(expected);
  }

  @Test
  void theOldStoreNeedsAProvider() {
    assertThat(problems(with("election.move-from.lake.connect", "old:2181")))
        .singleElement()
        .asString()
        .startsWith("primacy.election.move-from.provider is missing");
  }
}
