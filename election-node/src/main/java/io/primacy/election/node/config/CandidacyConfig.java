package io.primacy.election.node.config;

import static io.primacy.election.service.CandidacySettings.ELIGIBLE;
import static io.primacy.election.service.CandidacySettings.HOLD_OFF;
import static io.primacy.election.service.CandidacySettings.MOVES_PER_HOUR;
import static io.primacy.election.service.CandidacySettings.NAME;
import static io.primacy.election.service.CandidacySettings.PRIORITY;

import io.primacy.election.Candidacy;
import io.primacy.election.Candidacy.Failback;
import io.primacy.election.service.CandidacySettings;
import io.primacy.election.service.health.DatabaseConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The candidacy of the node in one election.
 *
 * @param election the name of the election
 * @param candidacy priority, eligibility, attributes
 */
public record CandidacyConfig(String election, Candidacy candidacy) {

  public CandidacyConfig {
    CandidacySettings.checkAttributes(candidacy.attributes());
  }

  /** Reads the elections in which a node is a candidate. */
  static List<CandidacyConfig> readAll(Section primacy) {
    String form = "write a list, for example [ { name = ledger, priority = 10 } ].";
    if (!primacy.has("elections")) {
      String key = "primacy.elections";
      primacy.report(key, key + " is missing (the elections of this node): " + form);
      return List.of();
    }
    Map<String, String> names = new HashMap<>();
    return primacy.list("elections", form, "for example { name = ledger }").stream()
        .map(section -> section.naming((key, written, number) -> key.equals(NAME.name())))
        .flatMap(section -> candidacy(section, names).stream())
        .toList();
  }

  /* Reads one candidacy. 'names' maps each name read so far to its spelling in the file. */
  private static Optional<CandidacyConfig> candidacy(Section section, Map<String, String> names) {
    section.refuseUnknownKeys(List.of("name", "priority", "eligible", "attributes", "failback"));
    Optional<String> name = section.read(NAME);
    name.ifPresent(
        read -> {
          String written = section.retyped(NAME.name()).orElse(read);
          String other = names.putIfAbsent(read, written);
          if (other != null) {
            section.problem(NAME.name(), listedTwice(section.key(), read, written, other));
          }
        });
    int priority = section.read(PRIORITY).orElse(0);
    boolean eligible = section.read(ELIGIBLE).orElse(true);
    Map<String, String> attributes =
        section
            .find("attributes", "for example { rack = r7 }")
            .map(CandidacyConfig::attributes)
            .orElse(Map.of());
    Failback failback =
        section
            .find("failback", "for example { hold-off = 5m }")
            .flatMap(CandidacyConfig::failback)
            .orElse(Failback.NEVER);
    try {
      Candidacy candidacy = new Candidacy(priority, eligible, attributes, failback);
      return name.map(given -> new CandidacyConfig(given, candidacy));
    } catch (IllegalArgumentException e) {
      section.problem(section.key() + ": " + e.getMessage());
      return Optional.empty();
    }
  }

  /* Validates the attributes one at a time, so that an error can name the line. */
  private static Map<String, String> attributes(Section section) {
    Map<String, String> possible = new TreeMap<>();
    section
        .texts()
        .forEach(
            (name, value) -> {
              try {
                Candidacy only = Candidacy.plain().withAttributes(Map.of(name, value));
                possible.putAll(new CandidacyConfig("any", only).candidacy().attributes());
              } catch (IllegalArgumentException e) {
                section.problem(name, section.key() + "." + name + ": " + e.getMessage());
              }
            });
    return possible;
  }

  private static String listedTwice(String key, String name, String written, String other) {
    return key
        + ".name = '"
        + name
        + "' is listed twice. "
        + (written.equals(other)
            ? "Remove one of the two entries."
            : "Without quotes, "
                + other
                + " and "
                + written
                + " are the same number: write \""
                + other
                + "\" and \""
                + written
                + "\".");
  }

  private static Optional<Failback> failback(Section section) {
    return section
        .read(List.of(HOLD_OFF, MOVES_PER_HOUR))
        .flatMap(
            settings ->
                section.make(
                    () -> new Failback(settings.get(HOLD_OFF), settings.get(MOVES_PER_HOUR))));
  }

  /** Whether the database boost would have no effect, because this candidacy has no failback. */
  public boolean ignoresBoostOf(DatabaseConfig database) {
    return database.boost() > 0 && database.concerns(election) && !candidacy.failback().isWanted();
  }
}
