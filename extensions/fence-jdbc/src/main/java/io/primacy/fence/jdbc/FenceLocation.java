package io.primacy.fence.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The database, schema and user with which a leader has stored its token in {@code primacy_fence}.
 * Later checks of the token name that schema explicitly, because the application may have switched
 * the connection to a tenant's schema.
 *
 * <p>Not a record, because {@code toString} would reveal the URL, which can contain a password.
 */
final class FenceLocation {

  /** Leaves table names unqualified, so that the connection's current schema applies. */
  static final FenceLocation DEFAULT = new FenceLocation("", "", "", "");

  private final String url;
  private final String catalog;
  private final String schema;
  private final String user;
  private final Map<String, String> qualifiedQueries = new ConcurrentHashMap<>();

  private FenceLocation(String url, String catalog, String schema, String user) {
    this.url = url;
    this.catalog = catalog;
    this.schema = schema;
    this.user = user;
  }

  /**
   * @param schemaQuery returns the schema of the fence's tables, quoted for SQL, and the user that
   *     has logged in
   */
  static FenceLocation of(Connection connection, String schemaQuery) throws SQLException {
    try (var statement = connection.prepareStatement(schemaQuery);
        var rows = statement.executeQuery()) {
      rows.next();
      return new FenceLocation(
          urlOf(connection),
          String.valueOf(connection.getCatalog()),
          rows.getString(1),
          rows.getString(2));
    }
  }

  String schema() {
    return schema;
  }

  /** Only MySQL quotes a schema with backticks. */
  boolean isInMysql() {
    return schema.startsWith("`");
  }

  /**
   * Returns the leader's database user. The next leader logs in as the same user, so that user's
   * permissions determine which sessions it can terminate.
   */
  String user() {
    return user;
  }

  /** Adds the schema to the fence's tables in a constant query. */
  String qualify(String query) {
    return schema.isEmpty()
        ? query
        : qualifiedQueries.computeIfAbsent(
            query, sql -> sql.replace("from primacy_fence", "from " + schema + ".primacy_fence"));
  }

  boolean hasUrlOf(Connection connection) throws SQLException {
    return url.equals(urlOf(connection));
  }

  /**
   * Returns whether the URLs name the same servers and database, whatever their drivers and options
   * are.
   */
  boolean hasAddressOf(Connection connection) throws SQLException {
    return addressIn(url).equals(addressIn(urlOf(connection)));
  }

  private static String addressIn(String url) {
    return url.replaceFirst("\\?.*", "").replaceFirst("^[^/]*//", "");
  }

  boolean hasCatalogOf(Connection connection) throws SQLException {
    return catalog.equals(connection.getCatalog());
  }

  private static String urlOf(Connection connection) throws SQLException {
    return String.valueOf(connection.getMetaData().getURL());
  }
}
