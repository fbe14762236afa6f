package io.primacy.election.kubernetes.internal.leases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.kubernetes.internal.Json;
import io.primacy.election.spi.BackendException;
import java.io.IOException;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

final class LeaseObjectTest {

  private static final String LONGEST = "N_".repeat(60);

  @ParameterizedTest
  @ValueSource(strings = {"default/elections/ledger", "A.b_c-/x/y", "a"})
  void namesAreAllowedAndReadable(String path) {
    String name = LeaseObject.name(path);

    assertThat(name).matches("[a-z0-9]([-a-z0-9]*[a-z0-9])?");
    assertThat(name).contains(path.toLowerCase(Locale.ROOT).split("[._/]", -1)[0]);
    assertNotEquals(name, LeaseObject.name(path + "/"));
    assertNotEquals(name, LeaseObject.name(path.toUpperCase(Locale.ROOT)));
  }

  @Test
  void theLongestPathHasAnAllowedNameAndLabel() {
    assertThat(LeaseObject.name(LONGEST + "/" + LONGEST + "/" + LONGEST).length())
        .isLessThanOrEqualTo(253);
    assertEquals("prod", LeaseObject.label("prod"));
    assertThat(LeaseObject.label(LONGEST)).matches("[a-z0-9]{32}");
    assertThat(LeaseObject.label("prod-")).matches("[a-z0-9]{32}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "0", "-5", "x", "9223372036854775808"})
  void aVersionThatIsNotAPositiveNumberIsRefused(String version) throws IOException {
    JsonNode object =
        Json.MAPPER.readTree("{\"metadata\":{\"resourceVersion\":\"" + version + "\"}}");

    assertTrue(
        assertThrows(BackendException.class, () -> LeaseObject.resourceVersion(object))
            .isRefusal());
  }
}
