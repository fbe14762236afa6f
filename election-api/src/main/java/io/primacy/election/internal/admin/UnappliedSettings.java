package io.primacy.election.internal.admin;

import io.primacy.election.Candidacy;
import io.primacy.election.ConfigurationException;
import io.primacy.election.ElectionsConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Refuses a campaign that would leave configured settings unapplied. The node would otherwise lead
 * without its health checks, or although it is not eligible. The check waits for the campaign,
 * because an {@code ElectionService} may still apply the settings until then.
 */
public final class UnappliedSettings {

  private volatile List<String> sections;

  /** The configured candidacies of the elections without a campaign so far. */
  private final Map<String, Candidacy> candidacies;

  public UnappliedSettings(ElectionsConfig config) {
    sections = config.requiredServiceSections();
    candidacies = new ConcurrentHashMap<>(config.requiredCandidacies());
  }

  /** Ends the checks, because a service has applied the whole configuration. */
  public void clear() {
    sections = List.of();
    candidacies.clear();
  }

  /**
   * Checks a campaign. Once one has used the configured candidacy, later ones may change it freely.
   *
   * @throws ConfigurationException if it leaves a setting unapplied
   */
  public void check(String election, Candidacy candidacy) {
    List<String> unapplied = sections;
    if (unapplied.isEmpty() && candidacies.isEmpty()) {
      return; // The usual case, which each of thousands of shards passes through.
    }
    List<String> problems = new ArrayList<>();
    if (!unapplied.isEmpty()) {
      problems.add(
          ("This node would campaign without its settings in primacy.%s. Apply them first with"
                  + " ElectionService.builder(elections).configure(config).build(), or remove them.")
              .formatted(String.join(" and primacy.", unapplied)));
    }
    // The application may change the configured candidacy before it passes it. So a setting is
    // unapplied only if the campaign has the default instead.
    Candidacy configured = candidacies.getOrDefault(election, Candidacy.plain());
    String dropped =
        Stream.of(CandidacySetting.values())
            .filter(each -> each.isSetIn(configured) && !each.isSetIn(candidacy))
            .map(each -> each.name().toLowerCase(Locale.ROOT))
            .collect(Collectors.joining(", "));
    if (!dropped.isEmpty()) {
      problems.add(
          ("This node would campaign in '%s' without its settings in primacy.elections (%s). Apply"
                  + " them with ElectionService.builder(elections).configure(config) or"
                  + " config.candidacy(\"%1$s\"), or remove them.")
              .formatted(election, dropped));
    }
    if (!problems.isEmpty()) {
      throw new ConfigurationException(problems);
    }
    candidacies.remove(election);
  }

  private enum CandidacySetting {
    PRIORITY,
    ELIGIBLE,
    ATTRIBUTES,
    FAILBACK;

    boolean isSetIn(Candidacy candidacy) {
      return switch (this) {
        case PRIORITY -> candidacy.priority() != Candidacy.plain().priority();
        case ELIGIBLE -> !candidacy.eligible();
        case ATTRIBUTES -> !candidacy.attributes().isEmpty();
        case FAILBACK -> candidacy.failback().isWanted();
      };
    }
  }
}
