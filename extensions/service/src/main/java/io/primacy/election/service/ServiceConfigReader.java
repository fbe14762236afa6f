package io.primacy.election.service;

import static io.primacy.election.service.internal.config.Source.isIn;

import io.primacy.election.Candidacy;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.internal.admin.ProviderNames;
import io.primacy.election.internal.text.Excerpt;
import io.primacy.election.service.health.DatabaseConfig;
import io.primacy.election.service.health.internal.CheckConfig;
import io.primacy.election.service.internal.config.CandidacyReader;
import io.primacy.election.service.internal.config.ElectionSection;
import io.primacy.election.service.internal.config.HealthSections;
import io.primacy.election.service.internal.config.LifecycleSection;
import io.primacy.election.service.internal.config.MisplacedKeys;
import io.primacy.election.service.internal.config.Section;
import io.primacy.election.service.internal.config.Source;
import io.primacy.election.spi.ElectionProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Passes an application's settings to the reader of each section. */
final class ServiceConfigReader {

  record Result(
      ElectionsConfig elections,
      Map<String, Candidacy> candidacies,
      List<CheckConfig> checks,
      Optional<DatabaseConfig> database,
      Optional<LifecycleSettings> lifecycle) {}

  static final List<String> SECTIONS =
      List.of("election", "elections", "health", "database", "lifecycle");

  /**
   * The name of the simulated store in {@code primacy-tck}, repeated here because this module
   * cannot depend on that module.
   */
  private static final String SIMULATED = "simulated";

  private ServiceConfigReader() {}

  /**
   * Reads all sections, and throws one exception that lists all their problems.
   *
   * @param store replaces the configured store; null to use the configured one
   */
  static Result read(Source source, @Nullable ElectionProvider store) {
    MisplacedKeys.refuse(source);
    MisplacedKeys.refuseMixedCase(source);
    source
        .values()
        .forEach((key, value) -> {
          if (!isInSection(key)) {
            String message = "%s is not a setting of an application. Its sections are primacy.%s.";
            source
                .problems()
                .add(
                    key,
                    value.origin(),
                    message.formatted(Excerpt.of(key), String.join(", primacy.", SECTIONS)));
          }
        });
    source.removeIf(key -> !isInSection(key));
    Section primacy = source.primacy();
    Map<String, Candidacy> candidacies = CandidacyReader.read(primacy);
    Optional<ElectionsConfig> elections =
        ElectionSection.read(source, primacy, keys -> build(keys, store, primacy, candidacies));
    HealthSections health = new HealthSections(primacy, candidacies, /* needsDrivers= */ true);
    List<CheckConfig> checks = health.checks();
    Optional<DatabaseConfig> database = health.database();
    Optional<LifecycleSettings> lifecycle =
        primacy.has("lifecycle")
            ? Optional.of(LifecycleSection.read(primacy, elections.map(ElectionsConfig::timing)))
            : Optional.empty();
    source.problems().throwIfAny();
    return new Result(elections.orElseThrow(), candidacies, checks, database, lifecycle);
  }

  static boolean isInSection(String key) {
    return SECTIONS.stream().anyMatch(name -> isIn(Source.ROOT + "." + name, key));
  }

  private static ElectionsConfig build(
      Map<String, String> keys,
      @Nullable ElectionProvider store,
      Section primacy,
      Map<String, Candidacy> candidacies) {
    if (store != null) {
      dropReplacedStores(keys, store);
    }
    ElectionsConfig.Builder builder = ElectionsConfig.builder();
    keys.forEach(builder::set);
    builder.requireCandidacies(candidacies);
    builder.requireServiceSections(
        Stream.of("health", "database", "lifecycle").filter(primacy::has).toList());
    return (store == null ? builder : builder.provider(store)).build();
  }

  /*
   * Drops the settings of the configured store if the caller supplies a different one. The
   * configured store need not be on the class path, so its settings cannot be checked. The
   * simulated store also replaces move-from, so that a test contacts no real store.
   */
  private static void dropReplacedStores(Map<String, String> keys, ElectionProvider store) {
    String configured = keys.getOrDefault("election.provider", store.name()).strip();
    List<String> dropped =
        new ArrayList<>(List.of(configured, ProviderNames.canonical(configured)));
    dropped.removeIf(store.name()::equals);
    if (store.name().equals(SIMULATED)) {
      dropped.add("move-from");
    }
    keys.keySet()
        .removeIf(key ->
            dropped.stream()
                .anyMatch(name ->
                    isIn("election." + name, key.toLowerCase(Locale.ROOT))
                        || isIn("election." + name, key)));
  }
}
