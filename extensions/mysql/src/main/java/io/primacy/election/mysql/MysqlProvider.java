package io.primacy.election.mysql;

import io.primacy.election.internal.stores.ServerList;
import io.primacy.election.jdbc.internal.Connector;
import io.primacy.election.jdbc.internal.LoginSettings;
import io.primacy.election.jdbc.internal.Primary;
import io.primacy.election.jdbc.internal.SqlProvider;
import io.primacy.election.jdbc.internal.StoreStatus;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.BlockingBackend;
import io.primacy.election.spi.Capability;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Setting;
import io.primacy.election.spi.Settings;
import io.primacy.election.spi.StoreRecovery;
import io.primacy.election.spi.jdbc.ApplicationDataSource;
import io.primacy.election.spi.jdbc.ConnectionName;
import io.primacy.election.spi.jdbc.JdbcLogin;
import io.primacy.election.spi.jdbc.MysqlDurability;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Stores election records in a MySQL or MariaDB database, for example the one that the application
 * already uses. Keeps a connection of its own.
 */
public final class MysqlProvider implements ElectionProvider, SqlProvider {

  private static final String URL_FORM = "write jdbc:mariadb://host1:3306,host2:3306/database";
  private static final Pattern CREDENTIALS_IN_URL = Pattern.compile("[?&(,]password=|//[^/?]*@");
  private static final Pattern MASKED_OPTION = Pattern.compile("[?&](\\w+)=\\*{3}(&|$)");
  private static final Pattern WITHOUT_DATABASE =
      Pattern.compile("jdbc:(mysql|mariadb):[\\w:-]*//[^/?]*/?(\\?.*)?");

  static final Setting<String> URL =
      Setting.of(
          "url",
          "the JDBC URL of the database; name all hosts if it has replicas",
          URL_FORM,
          MysqlProvider::parseUrl);

  static final Setting<String> USER =
      Setting.text("user", "the user of the database that Primacy uses").optional().verbatim();

  static final Setting<String> PASSWORD =
      Setting.text("password", "the password of the user").optional().secret();

  /** How often a node polls for changed records, since MySQL sends no notifications. */
  static final Setting<Duration> POLL =
      Setting.duration("poll", "the time between two comparisons of versions")
          .checked(MysqlProvider::requireNonZero)
          .withDefault(Duration.ofMillis(100));

  private final LoginSettings loginSettings;

  private MysqlProvider(@Nullable ApplicationDataSource application) {
    this.loginSettings =
        new LoginSettings(
            URL, USER, PASSWORD, Optional.ofNullable(application).map(source -> source::login));
  }

  /** Uses the database that the settings name. */
  public MysqlProvider() {
    this((ApplicationDataSource) null);
  }

  /**
   * Uses the application's database. Reads only the URL, credentials and driver properties from the
   * data source and bypasses the pool, so an exhausted pool cannot delay lease renewals. Pass the
   * provider to {@link io.primacy.election.ElectionsConfig.Builder#provider(ElectionProvider)}.
   *
   * @param application a data source of MySQL Connector/J or MariaDB Connector/J; or a connection
   *     pool, such as HikariCP; or a data source that wraps one of them
   * @throws IllegalArgumentException if it does not contain the URL of a MySQL or MariaDB database
   */
  public MysqlProvider(DataSource application) {
    this(new ApplicationDataSource(application, Drivers.KIND));
  }

  @Override
  public String name() {
    return "mysql";
  }

  @Override
  public String title() {
    return "MySQL or MariaDB";
  }

  @Override
  public ElectionProvider inDatabaseOf(DataSource application) {
    return new MysqlProvider(application);
  }

  @Override
  public Set<Capability> capabilities() {
    return EnumSet.copyOf(CAPABILITIES);
  }

  @Override
  public List<Setting<?>> settings() {
    return loginSettings.with(MysqlDurability.SETTING, POLL, StoreRecovery.Policy.SETTING);
  }

  @Override
  public ElectionBackend open(BackendContext context) {
    Settings settings = context.settings();
    MysqlDurability durability = settings.get(MysqlDurability.SETTING);
    MysqlServerSql servers =
        new MysqlServerSql(
            ConnectionName.of(context), durability, context.callTimeout(), context.clientOnly());
    // A Primary remembers the servers that it last tried, so each of its users needs its own.
    Supplier<Primary<MysqlConnection>> newPrimaryFinder =
        () -> new Primary<>(servers, () -> login(settings), context.callTimeout());
    Connector<MysqlConnection> connector =
        new Connector<>(
            context,
            newPrimaryFinder.get(),
            new MysqlDialect(context, durability, newPrimaryFinder),
            new StoreStatus(MysqlErrors.TITLE));
    return new BlockingBackend(context, MysqlErrors.TITLE, settings.get(POLL), connector)
        .recoveredBy(connector.recovery(newPrimaryFinder.get()));
  }

  /** Builds the login afresh, because the application may have changed its password. */
  JdbcLogin login(Settings settings) {
    JdbcLogin login = loginSettings.login(settings);
    // MariaDbDataSource masks all passwords in the URL that it returns.
    Matcher masked = MASKED_OPTION.matcher(login.url());
    if (masked.find()) {
      String option = masked.group(1);
      throw BackendException.refused(
          "MariaDbDataSource does not reveal its %s. Set primacy.election.mysql.%s, or pass a connection pool."
              .formatted(option, option.equals("password") ? "password" : "url"));
    }
    return login;
  }

  private static String parseUrl(String raw) {
    if (CREDENTIALS_IN_URL.matcher(raw).find()) {
      throw new IllegalArgumentException(
          "write the user and the password into primacy.election.mysql.user and primacy.election.mysql.password");
    }
    String url = ServerList.requireCommas(raw).replaceAll("\\s*,\\s*", ",");
    if (url.startsWith("jdbc:postgresql:")) {
      throw new IllegalArgumentException(
          "for PostgreSQL, set primacy.election.provider = postgres; otherwise, " + URL_FORM);
    }
    if (WITHOUT_DATABASE.matcher(url).matches()) {
      throw new IllegalArgumentException("add the name of the database: " + URL_FORM);
    }
    if (!Drivers.accepts(url)) {
      throw new IllegalArgumentException(URL_FORM);
    }
    if (Drivers.primaryUrls(url).isEmpty()) {
      throw new IllegalArgumentException("add the primary: each host has the role of a replica");
    }
    return url;
  }

  /*
   * With an interval of zero, each node would send queries as fast as the database answers.
   */
  private static void requireNonZero(Duration poll) {
    if (poll.isZero()) {
      throw new IllegalArgumentException("write at least 1ms");
    }
  }
}
