package io.primacy.spring.internal.config;

import io.primacy.election.ConfigurationException;
import io.primacy.election.ConfigurationException.Problem;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.Names;
import io.primacy.election.internal.TrailingComment;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Excerpt;
import io.primacy.spring.internal.StartupException;
import io.primacy.spring.internal.testing.SpringTest;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.env.Environment;
import org.springframework.core.io.ResourceLoader;

/**
 * Builds the {@link ElectionsConfig} from the application's properties and beans. The store is an
 * {@link ElectionProvider} bean if there is one, and is otherwise picked by {@link StoreChoice}.
 *
 * <p>A <em>training run</em> starts the application only to fill a CDS archive or an AOT cache. It
 * often has no database, and then gets {@link TrainingRun} as a dummy store.
 */
public final class ElectionsConfigFactory {

  private final Environment environment;
  private final ObjectProvider<ElectionProvider> storeBean;
  private final ObjectProvider<DataSource> database;
  private final ResourceLoader files;
  private final boolean inTest;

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
    PropertyWarnings.aboutIgnoredKeys(environment).forEach(PropertyWarnings::log);
    new CandidacyProperties(environment).warnings().forEach(PropertyWarnings::log);
    // The application name is checked too, because it is the default namespace.
    TrailingComment.warning(
            "spring.application.name", PrimacyProperties.originalApplicationName(environment))
        .ifPresent(PropertyWarnings::log);
    // The sanitized name is the default application and namespace in the store. The identity keeps
    // the original spelling, to tell apart applications whose sanitized names are equal.
    String name = PrimacyProperties.sanitizedApplicationName(environment);
    ElectionsConfig.Builder builder =
        ElectionsConfig.builder()
            .application(name)
            .identity(PrimacyProperties.originalApplicationName(environment))
            .namespace(name);
    // Create the store bean first, because in a test it adds properties.
    ElectionProvider providerBean = storeBean.getIfAvailable();
    ElectionProperties properties = new ElectionProperties(environment, providerBean);
    // The "move-from" properties describe the old store during a move between stores. Tests and
    // training runs ignore them, so that they do not join the real elections there.
    boolean mayMove = !inTest && !TrainingRun.isActive();
    properties.copyTo(builder, mayMove);
    Optional.ofNullable(providerBean)
        .or(() -> chooseStore(properties.rawProperties()))
        .ifPresent(builder::provider);
    if (mayMove) {
      oldDatabase(properties.moveFromSettings()).ifPresent(builder::moveFrom);
    }
    ElectionsConfig config = build(builder, properties);
    return inTest && TestNamespace.applies(config, environment)
        ? builder.namespace(TestNamespace.withRandomSuffix(config.namespace())).build()
        : config;
  }

  private Optional<ElectionProvider> chooseStore(Map<String, String> settings) {
    try {
      if (StoreChoice.resolve(settings.getOrDefault("provider", "").strip())
          .equals(MemoryStore.NAME)) {
        if (!inTest) {
          StoreChoice.rejectMemoryStoreIfDatabaseExists(database);
        }
        PropertyWarnings.log(MemoryStore.WARNING);
        return Optional.of(new MemoryStore());
      }
      boolean inPod = StoreChoice.inPod(environment, files);
      return StoreChoice.choose(settings, database, inPod, Elections::providers);
    } catch (StartupException e) {
      if (!TrainingRun.isActive()) {
        throw StoreChoice.errorIfOnlyR2dbc(environment, settings, database).orElse(e);
      }
      PropertyWarnings.log(
          "This training run continues without a store. A normal start fails: " + e.getMessage());
      return Optional.of(new TrainingRun());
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
      return builder.build();
    } catch (ConfigurationException e) {
      if (e.details().stream()
          .anyMatch(problem -> isCausedByApplicationName(problem, properties))) {
        throw new StartupException(
            "spring.application.name = '"
                + Excerpt.of(PrimacyProperties.originalApplicationName(environment))
                + "' cannot name an election: begin it with an ASCII letter or digit, without quotes.",
            e);
      }
      throw new StartupException(
          e.details().stream().map(properties::describe).collect(Collectors.joining("\n")), e);
    }
  }

  /*
   * The application name is the default of two settings. Illegal characters have already been
   * replaced, so only the first character, which must be a letter or digit, can be invalid.
   */
  private boolean isCausedByApplicationName(Problem problem, ElectionProperties properties) {
    String firstCharacter = PrimacyProperties.sanitizedApplicationName(environment).substring(0, 1);
    return !Names.isValid(firstCharacter)
        && Set.of("election.application", "election.namespace").contains(problem.key())
        && !properties.isSet(problem.key());
  }
}
