package io.primacy.election.kubernetes.internal.endpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.kubernetes.Stores;
import io.primacy.election.kubernetes.internal.Json;
import io.primacy.election.kubernetes.internal.config.KubernetesSettings;
import io.primacy.election.kubernetes.internal.leases.RecordText.Session;
import io.primacy.election.kubernetes.internal.leases.RecordText.Term;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.Settings;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** How the node n1, in its session 3, changes the EndpointSlice. */
final class EndpointRulesTest {

  private static final String SLICE =
      """
      {"metadata": {"resourceVersion": "42",
        "labels": {"endpointslice.kubernetes.io/managed-by": "primacy.io"},
        "annotations": {"primacy.io/election": "default/ledger", "primacy.io/token": "7"}},
       "addressType": "IPv4",
       "endpoints": [{"addresses": ["192.0.2.1"], "conditions": {"ready": true}}]}
      """;

  private static String change(String slice, Optional<Term> term) throws IOException {
    Optional<? extends JsonNode> patch =
        new EndpointRules("default/ledger", List.of("2001:db8::1", "192.0.2.1"))
            .patchFor(Json.MAPPER.readTree(slice), term, Optional.of(new Session("n1", 3)));
    patch.ifPresent(body -> assertEquals("42", body.at("/metadata/resourceVersion").asString()));
    return patch
        .map(body -> body.at("/endpoints/0/addresses/0").asString("nobody"))
        .orElse("stays");
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          7, n1, 3, 192.0.2.1, 192.0.2.1, stays
          8, n1, 3, 192.0.2.1, 192.0.2.1, 192.0.2.1
          7, n1, 3, 192.0.2.1, 192.0.2.9, 192.0.2.1
          8, n1, 3, IPv4,      IPv6,      2001:db8::1
          7, n2, 3, 192.0.2.1, 192.0.2.2, stays
          8, n2, 3, 192.0.2.1, 192.0.2.1, nobody
          8, n1, 4, 192.0.2.1, 192.0.2.1, nobody
          8, n2, 3, io/token,  io/other,  stays
          """)
  void onlyTheLeaderAddsItsAddressAndEveryNodeRemovesAFormerOne(
      long token, String leader, long incarnation, String text, String other, String expected)
      throws IOException {
    Term term = new Term(token, new Session(leader, incarnation));

    assertEquals(expected, change(SLICE.replace(text, other), Optional.of(term)));
  }

  @Test
  void withoutALeaderTheServiceReachesNobody() throws IOException {
    assertEquals("nobody", change(SLICE, Optional.empty()));
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          default/ledger, green/ledger,                      belongs to the election green/ledger
          "primacy.io",   "endpointslice-controller.k8s.io", Kubernetes manages it
          IPv4,           FQDN,                              addressType is 'FQDN'
          """)
  void aSliceForSomethingElseIsLeftAlone(String text, String other, String expected) {
    String problem =
        assertThrows(
                BackendException.class, () -> change(SLICE.replace(text, other), Optional.empty()))
            .getMessage();

    assertThat(problem).contains(expected);
  }

  @Test
  void missingSettingsAreNamed() {
    Settings settings =
        Stores.context(Map.of("endpoint-slice", "a", "pod-ip", "::1"), Stores.PATIENCE).settings();

    String problem =
        assertThrows(BackendException.class, () -> KubernetesSettings.endpoint(settings))
            .getMessage();

    assertThat(problem).contains("also needs primacy.election.kubernetes.endpoint-election.");
  }
}
