package io.primacy.spring.internal.config;

import io.primacy.election.Candidacy;
import io.primacy.election.ConfigurationException;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.spring.internal.StartupException;
import io.primacy.spring.internal.testing.SpringTest;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.env.Environment;
import org.springframework.core.io.ResourceLoader;

/**
 * Builds the {@link ElectionsConfig} from the application's properties and beans. The store is an
 * {@link ElectionProvider} bean if there is one, and is otherwise picked by {@link StoreChoice}.
 * All problems are collected, so that one start reports them together. An instance creates once.
 */
public final class ElectionsConfigFactory {

  /** Stands in for a wrong application name, which is either reported or names nothing. */
  private static final String UNUSED_NAME = "application";

  private final Environment environment;
  private final ObjectProvider<ElectionProvider> storeBean;
  private final ObjectProvider<DataSource> database;
  private final ResourceLoader files;
  private final boolean inTest;
  private final Set<String> problems = new LinkedHashSet<>();

  public ElectionsConfigFactory(
      Environment environment,
      ObjectProvider<ElectionProvider> storeBean,
      ObjectProvider<DataSource> database,
      ResourceLoader files,
      BeanFactory beans) {
    this.environment = environment;
    this.storeBean = storeBean;
    this.database = database;
    this.files = files;
    this.inTest = beans.containsBean(SpringTest.BEAN);
  }

  public ElectionsConfig create() {
    if (TrainingRun.isActive()) {
      return TrainingRun.config();
    }
    // Create the store bean first, because in a test it adds properties.
    ElectionProvider providerBean = storeBean.getIfAvailable();
    ElectionProperties properties = new ElectionProperties(environment, providerBean);
    problems.addAll(new IneffectiveKeys(environment, properties).problems());
    ElectionsConfig.Builder builder = namedAfterApplication(properties);
    // The "move-from" properties describe the old store during a move between stores. Tests ignore
    // them, so that they do not join the real elections there.
    problems.addAll(properties.copyTo(builder, /* includeMoveFrom= */ !inTest));
    if (inTest) {
      // Testcontainers turns off fsync, which the PostgreSQL store otherwise refuses.
      builder.inTest();
    }
    Optional.ofNullable(providerBean)
        // With a stand-in for a missing store, the other settings can still be checked.
        .or(() -> attempt(() -> chooseStore(properties)).orElse(Optional.of(new TrainingRun())))
        .ifPresent(builder::provider);
    if (!inTest) {
      attempt(() -> oldDatabase(properties.moveFromSettings()))
          .flatMap(found -> found)
          .ifPresent(builder::moveFrom);
    }
    ElectionsConfig config = build(builder, properties);
    return inTest && TestNamespace.applies(config, environment)
        ? builder.namespace(TestNamespace.withRandomSuffix(config.namespace())).build()
        : config;
  }

  /** Returns a builder with the defaults that come from the application name and the elections. */
  private ElectionsConfig.Builder namedAfterApplication(ElectionProperties properties) {
    CandidacyProperties elections = new CandidacyProperties(environment);
    boolean isNameUsed =
        elections.lacksNames()
            || !properties.isSet("election.namespace")
            || !(properties.isSet("election.application") || properties.isSet("election.node"));
    Optional<String> identity =
        attempt(() -> PrimacyProperties.originalApplicationName(environment));
    Optional<String> problem =
        identity.flatMap(_ -> PrimacyProperties.problemWithApplicationName(environment));
    problem.filter(_ -> isNameUsed).ifPresent(problems::add);
    // The sanitized name is the default application and namespace in the store. The identity keeps
    // the original spelling, to tell apart applications whose sanitized names are equal.
    String name =
        identity.isPresent() && problem.isEmpty()
            ? PrimacyProperties.sanitizedApplicationName(environment)
            : UNUSED_NAME;
    ElectionsConfig.Builder builder = ElectionsConfig.builder().identity(identity.orElse(name));
    Stream.of("election.application", "election.namespace")
        .filter(key -> !properties.isSet(key))
        .forEach(key -> builder.set(key, name));
    Map<String, Candidacy> candidacies =
        attempt(() -> elections.candidacies(() -> name)).orElse(Map.of());
    if (attempt(() -> PrimacyProperties.isCandidate(environment)).orElse(false)) {
      // Makes the campaign fail if a bean has replaced a candidacy and so dropped its settings.
      builder.requireCandidacies(candidacies);
    }
    return builder;
  }

  private <T> Optional<T> attempt(Supplier<T> step) {
    try {
      return Optional.of(step.get());
    } catch (StartupException e) {
      problems.add(String.valueOf(e.getMessage()));
      return Optional.empty();
    }
  }

  private Optional<ElectionProvider> chooseStore(ElectionProperties properties) {
    Map<String, String> settings = properties.settings();
    boolean inPod = StoreChoice.inPod(environment, files);
    String named = StoreChoice.resolve(settings.getOrDefault("provider", ""));
    Optional<ElectionProvider> chosen;
    if (named.equals(MemoryStore.NAME)) {
      if (!inTest) {
        StoreChoice.rejectMemoryStoreIfDatabaseExists(database);
      }
      DoubtfulValues.log(MemoryStore.WARNING);
      chosen = Optional.of(new MemoryStore());
    } else {
      try {
        chosen = StoreChoice.choose(settings, database, inPod, Elections::providers);
      } catch (StartupException e) {
        StoreChoice.requireNoRival(settings, Optional.empty(), inPod, Elections::providers);
        throw StoreChoice.errorIfOnlyR2dbc(environment, settings, database).orElse(e);
      }
      // A test that runs in a pod takes no part in the elections of that cluster.
      StoreChoice.requireNoRival(settings, chosen, inPod && !inTest, Elections::providers);
    }
    requireSameStoreAsSpelt(properties, chosen.map(ElectionProvider::name).orElse(named), inPod);
    return chosen;
  }

  /**
   * Refuses a key such as {@code Provider} if it changes the store. Preview 14 overlooks that
   * spelling and starts, so in a rolling upgrade each of the two stores would have a leader.
   */
  private void requireSameStoreAsSpelt(ElectionProperties properties, String store, boolean inPod) {
    Map<String, String> spelt = properties.asSpelt();
    Optional<String> overlooked =
        properties.settings().keySet().stream()
            .filter(key -> key.matches("provider|[^.]+\\.url") && !spelt.containsKey(key))
            .findFirst();
    if (overlooked.isEmpty()) {
      return;
    }
    Optional<ElectionProvider> detected;
    try {
      detected = StoreChoice.choose(spelt, database, inPod, Elections::providers);
    } catch (StartupException _) {
      return; // No instance can be running with these properties.
    }
    if (detected.isPresent() && !detected.get().name().equals(store)) {
      throw new StartupException(
          properties.withOrigin(
              "election." + overlooked.get(),
              ("primacy.election.%s is written in another letter case, so preview 14 uses %s"
                      + " instead of %s. Write it in lower case. If instances are running, set"
                      + " primacy.election.provider=%2$s, or stop them all first.")
                  .formatted(overlooked.get(), detected.get().name(), store)));
    }
  }

  /**
   * Returns the application's database as the store to move from, if {@code move-from} names that
   * kind of database without a URL.
   */
  private Optional<ElectionProvider> oldDatabase(Map<String, String> settings) {
    String provider = StoreChoice.resolve(settings.getOrDefault("provider", ""));
    if (provider.isEmpty() || settings.containsKey(provider + ".url")) {
      return Optional.empty();
    }
    try {
      // Passes inPod = false, because Kubernetes is no fallback for the old database.
      return StoreChoice.choose(settings, database, /* inPod= */ false, Elections::providers);
    } catch (StartupException e) {
      throw new StartupException(
          ("primacy.election.move-from.provider is %s, but the application has no such data source."
                  + " Set primacy.election.move-from.%s.url, user and password.")
              .formatted(provider, provider),
          e);
    }
  }

  private ElectionsConfig build(ElectionsConfig.Builder builder, ElectionProperties properties) {
    try {
      ElectionsConfig config = builder.build();
      if (problems.isEmpty()) {
        return config;
      }
    } catch (ConfigurationException e) {
      e.details().stream().map(properties::describe).forEach(problems::add);
    }
    throw new StartupException(String.join("\n", problems));
  }
}
