package io.primacy.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the error messages for invalid configurations. */
class ConfigurationProblemsTest extends LakeConfigurations {

  @Test
  void anEmptyConfigurationReportsTheMissingNodeAndProvider() {
    assertEquals(
        List.of(
            "primacy.election.node is missing (the name of this node, stable across restarts).",
            "primacy.election.provider is missing (the coordination service, for example zookeeper)."),
        problems(Map.of()));
  }

  @Test
  void aMissingProviderCausesOneErrorEvenWithProviderSettings() {
    assertEquals(
        List.of(
            "primacy.election.provider is missing (the coordination service, for example zookeeper)."),
        problems(
            Map.of(
                "election.node", "n1",
                "election.zookeeper.connect", "db1:2181",
                "election.other.connect", "db1:2181",
                "election.lake.connect", "db1:2181")));
  }

  @Test
  void aMisspeltProviderCausesOneErrorEvenWithItsSettings() {
    assertEquals(
        List.of(
            "No election provider named 'lakee'. Found: lake. Closest: lake."
                + " Check primacy.election.provider."),
        problems(with("election.provider", "lakee", "election.lakee.connect", "db1")));
  }

  @Test
  void anEmptyProviderIsReportedAsEmpty() {
    assertEquals(
        List.of("primacy.election.provider = '': write a text that is not empty."),
        problems(with("election.provider", " ")));
  }

  @Test
  void aMalformedNameIsReportedWithTheExpectedFormat() {
    assertEquals(
        List.of(
            "primacy.election.namespace = '/prod': write " + Names.FORM + ".",
            "primacy.election.node = 'node 1': write " + Names.FORM + "."),
        problems(with("election.node", "node 1", "election.namespace", "/prod")));
  }

  @Test
  void eachMalformedValueIsReportedWithTheExpectedFormat() {
    String duration = ": write a number followed by ms, s, m or h, for example 500ms.";
    assertEquals(
        List.of(
            "primacy.election.timing.call-timeout = '2 weeks'" + duration,
            "primacy.election.timing.clock-drift = '1%': write a fraction, for example 0.01.",
            "primacy.election.timing.drain-limit = '-1s'" + duration,
            "primacy.election.timing.lease = '10'" + duration.replace("500ms", "500ms, or auto"),
            "primacy.election.timing.margin = ''" + duration,
            "primacy.election.timing.renew-every = '1.5s'"
                + duration.replace("number", "whole number"),
            "primacy.election.timing.stagger = '1w'" + duration,
            "primacy.election.lake.session-timeout = 'soon'" + duration),
        problems(
            with(
                "election.timing.lease", "10",
                "election.timing.renew-every", "1.5s",
                "election.timing.call-timeout", "2 weeks",
                "election.timing.clock-drift", "1%",
                "election.timing.margin", "",
                "election.timing.stagger", "1w",
                "election.timing.drain-limit", "-1s",
                "election.lake.session-timeout", "soon")));
  }

  @Test
  void invalidDurationsCauseNoFollowUpErrors() {
    assertEquals(
        List.of(
            "primacy.election.timing.renew-every = '1x': write a number followed by ms, s, m or h,"
                + " for example 500ms.",
            "primacy.election.timing.margin = 0s: write 1ms to 600s."),
        problems(
            with(
                "election.timing.renew-every", "1x",
                "election.timing.margin", "0s",
                "election.timing.call-timeout", "4500ms")));
  }

  @Test
  void conflictingDurationsAreReportedTogether() {
    assertEquals(
        List.of(
            "primacy.election.timing.lease = 10s is too short: renew-every (4s) plus two call-timeouts"
                + " (4s each) are 12s. Lengthen the lease or shorten the others."),
        problems(with("election.timing.renew-every", "4s", "election.timing.call-timeout", "4s")));
  }

  @Test
  void aLeaseOutOfBoundsCausesNoFollowUpErrors() {
    for (String lease : List.of("0s", "99ms", "11m", "999999999999h")) {
      List<String> found = problems(with("election.timing.lease", lease));
      assertEquals(1, found.size(), found.toString());
    }
    assertEquals(
        List.of("primacy.election.timing.lease = 99ms: write 100ms to 600s."),
        problems(with("election.timing.lease", "99ms")));
  }

  @Test
  void anUnknownKeyNamesTheClosestOne() {
    assertEquals(
        List.of(
            "electoin.node is not a setting. Closest: primacy.election.node.",
            "port is not a setting. Every setting begins with 'primacy.election.': write it in full, or"
                + " leave it out.",
            "primacy.election.lak.connect is not a setting. Closest: primacy.election.lake.connect.",
            "primacy.election.namspace is not a setting. Closest: primacy.election.namespace.",
            "primacy.election.timing.leese is not a setting. Closest: primacy.election.timing.lease.",
            "primacy.election.weather is not a setting. There are: node, application, namespace, shared,"
                + " provider, timing.lease, timing.shortest-lease, timing.longest-lease,"
                + " timing.renew-every, timing.call-timeout, timing.clock-drift, timing.margin,"
                + " timing.stagger, timing.drain-limit.",
            "primacy.election.lake.conect is not a setting. Closest: primacy.election.lake.connect.",
            "primacy.election.lake.fish is not a setting. There are: connect, password,"
                + " session-timeout, client.<key>."),
        problems(
            with(
                "election.namspace", "x",
                "election.timing.leese", "5s",
                "election.weather", "fine",
                "electoin.node", "n1",
                "port", "80",
                "election.lake.conect", "x",
                "election.lak.connect", "x",
                "election.lake.fish", "x")));
  }

  @Test
  void allProblemsComeTogetherInOneException() {
    ConfigurationException failure =
        assertThrows(
            ConfigurationException.class,
            () ->
                parse(
                    Map.of(
                        "election.provider", "lake",
                        "election.timing.lease", "1ms",
                        "election.lake.conect", "x")));
    assertEquals(
        """
        Invalid configuration:
          - primacy.election.node is missing (the name of this node, stable across restarts).
          - primacy.election.lake.conect is not a setting. Closest: primacy.election.lake.connect.
          - primacy.election.lake.connect is missing (where the service is).
          - primacy.election.timing.lease = 1ms: write 100ms to 600s.\
        """,
        failure.getMessage());
  }
}
