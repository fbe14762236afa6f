package io.primacy.spring.internal.config;

import io.primacy.election.Elections;
import io.primacy.election.Providers;
import io.primacy.election.internal.admin.ProviderNames;
import io.primacy.election.internal.text.Excerpt;
import io.primacy.election.jdbc.internal.SqlProvider;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.jdbc.ApplicationDataSource;
import io.primacy.spring.internal.StartupException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.env.Environment;
import org.springframework.core.io.ResourceLoader;
import org.springframework.util.ClassUtils;

/**
 * Chooses the election store: the configured one, or else the application's database, which is
 * recognized by its URL. An application without a data source uses Kubernetes if it runs there. If
 * more than one store qualifies, the application must name one.
 */
public final class StoreChoice {

  /** The databases that support fencing, as their drivers name them. */
  public static final Set<String> DATABASES = Set.of("PostgreSQL", "MySQL", "MariaDB");

  private static final String PROPERTY_PREFIX = "primacy.election.";
  private static final String OTHER_STORES_HINT =
      ". For local development, set primacy.election.provider=memory. For tests, add"
          + " io.primacy:primacy-tck in test scope. Otherwise, set"
          + " primacy.election.postgres.url or primacy.election.mysql.url, user and password.";

  /**
   * The service account token. Kubernetes mounts it in every container that may use the API server.
   */
  static final String TOKEN_FILE = "file:/var/run/secrets/kubernetes.io/serviceaccount/token";

  /**
   * A store that can use the application's database.
   *
   * @param scheme the prefix of such a database's URL; only needed if the store is missing
   * @param found the store's provider; empty if it is not on the class path
   */
  private record Store(
      String provider,
      String title,
      String scheme,
      List<Dependency> dependencies,
      Optional<SqlProvider> found) {

    boolean isInstalled() {
      return found.isPresent() && dependencies.stream().allMatch(Dependency::isPresent);
    }

    void requireInstalled() {
      dependencies.forEach(each -> each.require("the store for elections in " + title));
    }

    /*
     * Matches the URL scheme for a store that is not installed, and so cannot recognize its URLs
     * itself.
     */
    boolean matchesUrlOf(DataSource database) {
      return urlOf(database).filter(url -> url.matches(scheme + ".*")).isPresent();
    }
  }

  /*
   * Stores are discovered at run time. This list only serves to name the missing dependency if an
   * application excluded one.
   */
  private static final List<Store> EXCLUDABLE =
      List.of(
          new Store(
              "postgres",
              "PostgreSQL",
              "jdbc:postgresql:",
              List.of(Dependency.POSTGRES, Dependency.POSTGRES_DRIVER),
              Optional.empty()),
          new Store(
              "mysql",
              "MySQL or MariaDB",
              "jdbc:(mysql|mariadb):",
              List.of(Dependency.MYSQL),
              Optional.empty()));

  private StoreChoice() {}

  /**
   * Returns the database or Kubernetes store to use, or empty if the settings name a different
   * store.
   *
   * @param settings the properties below {@code primacy.election}
   * @param inPod whether the application can use the Kubernetes cluster in which it runs
   * @param installed finds the stores on the class path
   */
  static Optional<ElectionProvider> choose(
      Map<String, String> settings,
      ObjectProvider<DataSource> database,
      boolean inPod,
      Supplier<List<ElectionProvider>> installed) {
    List<Store> stores = candidateStores(settings.get("provider"));
    if (stores.isEmpty()) {
      return Optional.empty();
    }
    for (Store store : stores) {
      if (settings.containsKey(store.provider + ".url")) {
        store.requireInstalled();
        return store.found.map(
            sql -> sql.besideDatabaseOf(() -> Optional.ofNullable(database.getIfUnique())));
      }
    }
    DataSource found = database.getIfUnique();
    if (found == null) {
      if (database.stream().findAny().isPresent()) {
        throw new StartupException(
            "Primacy found several data sources. Mark the one for the elections with"
                + " @Primary, or set primacy.election.postgres.url or primacy.election.mysql.url,"
                + " user and password.");
      }
      Optional<ElectionProvider> kubernetes =
          installed.get().stream().filter(store -> store.name().equals("kubernetes")).findAny();
      if (inPod && kubernetes.isPresent() && !settings.containsKey("provider")) {
        return kubernetes;
      }
      throw noDataSource(kubernetes.isPresent());
    }
    return Optional.of(
        providerFor(found, stores).orElseThrow(() -> unsupportedDatabase(found, stores)));
  }

  /**
   * Demands the setting {@code provider} unless only the detected store qualifies. Otherwise a new
   * data source, or a forgotten line, would move some instances to another store, with a leader of
   * its own.
   *
   * @param detected the result of {@link #choose}; empty if that has failed
   */
  static void requireNoRival(
      Map<String, String> settings,
      Optional<ElectionProvider> detected,
      boolean inPod,
      Supplier<List<ElectionProvider>> installed) {
    if (settings.containsKey("provider") || (settings.isEmpty() && !inPod)) {
      return;
    }
    Map<String, String> reasons = new TreeMap<>(); // Why each store qualifies.
    for (ElectionProvider store : installed.get()) {
      settings.keySet().stream()
          .filter(key -> key.toLowerCase(Locale.ROOT).startsWith(store.name() + "."))
          // The fence needs this setting even if the elections are elsewhere.
          .filter(key -> !key.equals("mysql.durability"))
          // Without a database, the error about that is more helpful.
          .filter(_ -> detected.isPresent() || !isDatabase(store))
          .findFirst()
          .ifPresent(
              key -> reasons.put(store.name(), PROPERTY_PREFIX + Excerpt.of(key) + " is set"));
      if (store.name().equals("kubernetes")
          && inPod
          && detected.filter(found -> !settings.containsKey(found.name() + ".url")).isPresent()) {
        reasons.put(store.name(), "the application runs in a pod");
      }
    }
    detected.ifPresent(store -> reasons.putIfAbsent(store.name(), "the application's database"));
    if (reasons.size() > (detected.isPresent() ? 1 : 0)) {
      throw new StartupException(
          "Set primacy.election.provider to "
              + reasons.entrySet().stream()
                  .map(each -> each.getKey() + " (" + each.getValue() + ")")
                  .collect(Collectors.joining(" or "))
              + ". If instances are running, name the store that they use, or each store has its"
              + " own leader.");
    }
  }

  /**
   * Returns the error for an application that uses only R2DBC. The usual advice would not help,
   * because Spring Boot creates no data source when R2DBC is present.
   */
  static Optional<StartupException> errorIfOnlyR2dbc(
      Environment environment, Map<String, String> settings, ObjectProvider<DataSource> database) {
    boolean hasR2dbc =
        environment.containsProperty("spring.r2dbc.url")
            || ClassUtils.isPresent(
                "io.r2dbc.spi.ConnectionFactory", StoreChoice.class.getClassLoader());
    if (!hasR2dbc
        || database.stream().findAny().isPresent()
        || settings.keySet().stream().anyMatch(key -> key.endsWith(".url"))) {
      return Optional.empty();
    }
    return Optional.of(
        new StartupException(
            "This application uses R2DBC, and Primacy connects with JDBC. Set"
                + " primacy.election.postgres.url=jdbc:postgresql://HOST/DATABASE, with"
                + " primacy.election.postgres.user and password. For MySQL or MariaDB, set"
                + " primacy.election.mysql.url, user and password, and add a JDBC driver."
                + " spring.datasource.url has no effect when R2DBC is present."));
  }

  /**
   * Rejects the in-memory store if the application has a database that could hold the elections.
   * Development does not need the setting then, and it has probably leaked into production.
   */
  static void rejectMemoryStoreIfDatabaseExists(ObjectProvider<DataSource> database) {
    DataSource found = database.getIfUnique();
    for (Store store : candidateStores(null)) {
      if (found != null && store.isInstalled() && providerFor(found, List.of(store)).isPresent()) {
        throw new StartupException(
            "primacy.election.provider=memory would let every instance lead, although the"
                + " application has a "
                + store.title
                + " database for its elections. Remove the setting, or override it with"
                + " primacy.election.provider="
                + store.provider
                + ".");
      }
    }
  }

  /** Returns whether a store keeps the elections in tables. */
  public static boolean isDatabase(ElectionProvider store) {
    return store instanceof SqlProvider;
  }

  /** Returns whether this process runs in a pod that can use the API server. */
  static boolean inPod(Environment environment, ResourceLoader files) {
    return environment.containsProperty("KUBERNETES_SERVICE_HOST")
        && files.getResource(TOKEN_FILE).isReadable();
  }

  /**
   * Returns whether the application names a store, or has a database that can serve as one.
   * Kubernetes does not count: tests that run in a pod do not take part in elections there.
   */
  public static boolean exists(Environment environment, ObjectProvider<DataSource> database) {
    List<Store> stores = candidateStores(environment.getProperty(PROPERTY_PREFIX + "provider"));
    if (stores.isEmpty()
        || stores.stream()
            .anyMatch(
                store -> environment.containsProperty(PROPERTY_PREFIX + store.provider + ".url"))) {
      return true;
    }
    DataSource found = database.getIfUnique();
    return found != null && providerFor(found, stores).isPresent();
  }

  /** Returns the canonical name of a store, for example {@code postgres} for {@code PostgreSQL}. */
  public static String resolve(String written) {
    if (written.equals(ProviderNames.canonical(written))) {
      return written; // Saves searching the class path.
    }
    List<String> names = new ArrayList<>(List.of(MemoryStore.NAME));
    EXCLUDABLE.forEach(store -> names.add(store.provider));
    Elections.providers().forEach(store -> names.add(store.name()));
    return ProviderNames.resolve(written, names);
  }

  /** Returns the SQL store with the given name, if there is one, or all SQL stores for null. */
  private static List<Store> candidateStores(@Nullable String provider) {
    Map<String, Store> stores = new LinkedHashMap<>();
    EXCLUDABLE.forEach(store -> stores.put(store.provider, store));
    ClassLoader loader = StoreChoice.class.getClassLoader();
    for (ElectionProvider each : Providers.in("the class path", List.of(loader)).available()) {
      if (each instanceof SqlProvider sql) {
        Store known = stores.get(sql.name());
        stores.put(
            sql.name(),
            known == null
                ? new Store(sql.name(), sql.title(), "", List.of(), Optional.of(sql))
                : new Store(
                    sql.name(), sql.title(), known.scheme, known.dependencies, Optional.of(sql)));
      }
    }
    String canonicalName = provider == null ? null : resolve(provider);
    return stores.values().stream()
        .filter(store -> canonicalName == null || canonicalName.equals(store.provider))
        .toList();
  }

  private static Optional<ElectionProvider> providerFor(DataSource database, List<Store> stores) {
    for (Store store : stores) {
      if (!store.isInstalled()) {
        if (stores.size() == 1 || store.matchesUrlOf(database)) {
          store.requireInstalled();
        }
        continue;
      }
      try {
        return store.found.map(sql -> sql.inDatabaseOf(database));
      } catch (IllegalArgumentException _) {
        // The data source belongs to another kind of database, so try the next store.
      }
    }
    return Optional.empty();
  }

  /** Returns the JDBC URL of a data source; empty if the data source does not reveal it. */
  private static Optional<String> urlOf(DataSource database) {
    var anyDatabase =
        new ApplicationDataSource.Kind(
            "a database", "", url -> true, List.of(), type -> Optional.empty());
    try {
      return Optional.of(new ApplicationDataSource(database, anyDatabase).login().url());
    } catch (IllegalArgumentException | BackendException _) {
      return Optional.empty();
    }
  }

  private static StartupException unsupportedDatabase(DataSource database, List<Store> stores) {
    String product = product(database);
    String titles = stores.stream().map(Store::title).collect(Collectors.joining(", "));
    return new StartupException(
        (product.isEmpty() || titles.contains(product)
                ? "Primacy cannot read the URL of a database with "
                    + titles
                    + " from "
                    + database.getClass().getName()
                : "Primacy needs " + titles + ", and the database of the application is " + product)
            + OTHER_STORES_HINT);
  }

  /** Returns the product name of the database, for example H2; empty if it does not answer. */
  public static String product(DataSource database) {
    try (Connection connection = database.getConnection()) {
      return connection.getMetaData().getDatabaseProductName();
    } catch (SQLException | RuntimeException _) {
      return "";
    }
  }

  private static StartupException noDataSource(boolean kubernetesInstalled) {
    return new StartupException(
        "Primacy found no data source. Add spring-boot-starter-jdbc and spring.datasource.url. "
            + (kubernetesInstalled
                ? "To use Kubernetes instead, run the application in a pod with the token of its"
                    + " service account, or set primacy.election.provider=kubernetes"
                : "To use Kubernetes instead, add io.primacy:primacy-election-kubernetes")
            + OTHER_STORES_HINT);
  }
}
