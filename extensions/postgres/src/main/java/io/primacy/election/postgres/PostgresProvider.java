package io.primacy.election.postgres;

import static java.util.Objects.requireNonNull;

import io.primacy.election.internal.stores.DriverLog;
import io.primacy.election.internal.stores.Library;
import io.primacy.election.internal.stores.ServerList;
import io.primacy.election.jdbc.internal.LoginSettings;
import io.primacy.election.jdbc.internal.SqlProvider;
import io.primacy.election.postgres.StorageRules.Durability;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.Capability;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Setting;
import io.primacy.election.spi.Settings;
import io.primacy.election.spi.StoreRecovery;
import io.primacy.election.spi.jdbc.JdbcLogin;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.postgresql.Driver;
import org.postgresql.core.ProtocolVersion;
import org.postgresql.core.QueryExecutor;

/**
 * Holds elections in a PostgreSQL database, for example the one that the service already uses.
 * Keeps two connections of its own.
 */
public final class PostgresProvider implements ElectionProvider, SqlProvider {

  private static final String URL_FORM = "write jdbc:postgresql://host1:5432,host2:5432/database";
  private static final Pattern PASSWORD_PARAMETER = Pattern.compile("[?&]password=");
  private static final Pattern SERVERS = Pattern.compile("(?<=//)[^/?]*");
  private static final Pattern WITHOUT_DATABASE = Pattern.compile("[^/?]*//[^/?]+\\?");

  /**
   * Matches {@code user:password@host}: an at sign before the parameters, or after a "port" that is
   * really a password with a question mark in it.
   */
  private static final Pattern LOGIN_BEFORE_HOST =
      Pattern.compile("[^?]*@|[^/?]*//[^/?:\\[]*:(?!\\d+[,/]).*@");

  private static final Pattern SCHEMA_NAME = Pattern.compile("[a-z_][a-z0-9_]{0,62}");

  static final Setting<String> URL =
      Setting.of(
          "url",
          "the JDBC URL of the database; name all hosts if it has standbys",
          URL_FORM,
          PostgresProvider::parseUrl);

  static final Setting<String> USER =
      Setting.text("user", "the role that Primacy uses in the database").optional().verbatim();

  static final Setting<String> PASSWORD =
      Setting.text("password", "the password of the role").optional().secret();

  static final Setting<String> SCHEMA =
      Setting.of(
              "schema",
              "the schema that contains the tables of Primacy",
              "write a name of at most 63 lower-case letters, digits and underscores",
              PostgresProvider::parseSchema)
          .withDefault("primacy");

  /* Has no default, and so shows whether the user has made a choice. */
  private static final Setting<Durability> CHOSEN_DURABILITY =
      Setting.of(
              "durability",
              "managed if the storage below PostgreSQL keeps all commits during a failover",
              "write replication or managed",
              PostgresProvider::parseDurability)
          .optional();

  static final Setting<Durability> DURABILITY =
      CHOSEN_DURABILITY.withDefault(Durability.REPLICATION);

  private final @Nullable ApplicationDatabase application;
  private final @Nullable Supplier<Optional<DataSource>> separateDataSource;
  private final LoginSettings logins;

  private PostgresProvider(
      @Nullable ApplicationDatabase application,
      @Nullable Supplier<Optional<DataSource>> separateDataSource) {
    this.application = application;
    this.separateDataSource = separateDataSource;
    this.logins =
        new LoginSettings(
            URL, USER, PASSWORD, Optional.ofNullable(application).map(source -> source::login));
  }

  /** Creates a provider that uses the database that the settings name. */
  public PostgresProvider() {
    this(null, null);
  }

  /**
   * Returns a provider that uses the database named in the settings, for an application whose data
   * source points to a different database or to a pooler. Queries the application's database once
   * for its schema, in order to detect another application with the same name.
   *
   * @param application returns the application's data source, if it has one. Called on a separate
   *     thread when the node joins an election
   */
  public static PostgresProvider beside(Supplier<Optional<DataSource>> application) {
    return new PostgresProvider(null, requireNonNull(application, "application"));
  }

  /**
   * Creates a provider that uses the application's database. Reads only the URL, credentials and
   * driver properties from the data source and bypasses the pool, so an exhausted pool cannot delay
   * lease renewals. Pass the provider to {@link
   * io.primacy.election.ElectionsConfig.Builder#provider(ElectionProvider)}.
   *
   * @param application a data source of the PostgreSQL driver; or a connection pool that has the
   *     methods {@code getJdbcUrl} or {@code getUrl}, {@code getUsername} and {@code getPassword},
   *     such as HikariCP; or a data source that wraps one of them and supports {@link
   *     DataSource#unwrap} or has the method {@code getTargetDataSource}
   * @throws IllegalArgumentException if it does not contain the URL of a PostgreSQL database
   */
  public PostgresProvider(DataSource application) {
    this(new ApplicationDatabase(application), null);
  }

  @Override
  public String name() {
    return "postgres";
  }

  @Override
  public String title() {
    return PostgresProblems.TITLE;
  }

  @Override
  public ElectionProvider inDatabaseOf(DataSource application) {
    return new PostgresProvider(application);
  }

  @Override
  public ElectionProvider besideDatabaseOf(Supplier<Optional<DataSource>> application) {
    return beside(application);
  }

  @Override
  public Set<Capability> capabilities() {
    return EnumSet.copyOf(CAPABILITIES);
  }

  @Override
  public List<Setting<?>> settings() {
    return logins.with(SCHEMA, DURABILITY, StoreRecovery.Policy.SETTING);
  }

  @Override
  public ElectionBackend open(BackendContext context) {
    // Older drivers cannot abort a connection, because they check a permission that Java no longer
    // supports. The release that fixed this also changed the type of this method.
    new Library("pgJDBC", "org.postgresql:postgresql", "42.7.6 or later", Driver.class)
        .require(
            () -> (Function<QueryExecutor, ProtocolVersion>) QueryExecutor::getProtocolVersion);
    Settings settings = context.settings();
    return new PostgresBackend(
        context,
        connections(context, () -> login(settings)),
        schemaResolver(settings),
        schemaQuery(settings, context));
  }

  static ConnectionSource connections(BackendContext context, Supplier<JdbcLogin> login) {
    Settings settings = context.settings();
    StorageRules storage = new StorageRules(settings.find(CHOSEN_DURABILITY), context.inTest());
    return new ConnectionSource(context, login, settings.get(SCHEMA), storage);
  }

  private UnaryOperator<Set<String>> schemaResolver(Settings settings) {
    if (application != null) {
      Optional<Set<String>> poolSchema = application.schema().map(Set::of);
      return atLogin -> poolSchema.orElse(atLogin);
    }
    // Without a data source, assume that the application uses Primacy's role, unless that role's
    // search path points to Primacy's own schema.
    boolean urlNamesSchema = login(settings).url().contains("currentSchema=");
    String primacySchema = settings.get(SCHEMA);
    return atLogin -> urlNamesSchema || !atLogin.contains(primacySchema) ? atLogin : Set.of();
  }

  /*
   * Returns the query for the application's schema, needed if Primacy's login differs from the
   * application's.
   */
  private Optional<SchemaLookup.Query> schemaQuery(Settings settings, BackendContext context) {
    if (context.clientOnly()) {
      return Optional.empty(); // An operator command belongs to no application.
    }
    ApplicationDatabase sharedDatabase = application;
    if (sharedDatabase != null && settings.find(USER).isPresent()) {
      return Optional.of(() -> Optional.of(sharedDatabase.querySchemas(context.callTimeout())));
    }
    Supplier<Optional<DataSource>> separate = separateDataSource;
    return separate == null
        ? Optional.empty()
        : Optional.of(() -> querySeparateDatabase(separate.get(), context.callTimeout()));
  }

  private static Optional<Set<String>> querySeparateDatabase(
      Optional<DataSource> source, Duration timeout) throws SQLException {
    if (source.isEmpty()) {
      return Optional.empty();
    }
    ApplicationDatabase database;
    try {
      database = new ApplicationDatabase(source.get());
    } catch (IllegalArgumentException _) {
      return Optional.of(Set.of()); // The application's database is not PostgreSQL.
    }
    return Optional.of(database.querySchemas(timeout));
  }

  /** Builds the login afresh, because the application may have changed its password. */
  JdbcLogin login(Settings settings) {
    return logins.login(settings);
  }

  private static String parseUrl(String raw) {
    // Check the raw URL: the parsed parameters also include a password from ~/.pgpass, which is
    // allowed.
    if (PASSWORD_PARAMETER.matcher(raw).find()) {
      throw new IllegalArgumentException(
          "write the password into primacy.election.postgres.password");
    }
    String url =
        SERVERS
            .matcher(raw)
            .replaceFirst(found ->
                Matcher.quoteReplacement(
                    ServerList.requireCommas(found.group()).replaceAll("\\s*,\\s*", ",")));
    // The driver cannot parse user:password@host.
    boolean hasUser = LOGIN_BEFORE_HOST.matcher(url).lookingAt();
    if (hasUser) {
      throw new IllegalArgumentException(
          !url.startsWith("jdbc:postgresql:")
              ? URL_FORM
              : "write the user into primacy.election.postgres.user and the password into"
                  + " primacy.election.postgres.password, not into the URL");
    }
    if (WITHOUT_DATABASE.matcher(url).lookingAt()
        || !DriverLog.muted(() -> Driver.parseURL(url, new Properties()) != null)) {
      throw new IllegalArgumentException(URL_FORM);
    }
    return url;
  }

  private static Durability parseDurability(String raw) {
    return Arrays.stream(Durability.values())
        .filter(value -> value.name().equalsIgnoreCase(raw))
        .findAny()
        .orElseThrow(IllegalArgumentException::new);
  }

  private static String parseSchema(String raw) {
    if (!SCHEMA_NAME.matcher(raw).matches()) {
      throw new IllegalArgumentException();
    }
    return raw;
  }
}
