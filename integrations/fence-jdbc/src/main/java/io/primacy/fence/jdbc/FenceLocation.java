package io.primacy.fence.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Where a leader has entered. Its guards name that schema, because the application may have
 * switched the connection to a tenant's. Not a record, because the URL can contain a password.
 */
final class FenceLocation {

  /** Whichever table the connection finds by itself. */
  static final FenceLocation DEFAULT = new FenceLocation("", "", "", "");

  private final String url;
  private final String catalog;
  private final String schema;
  private final String user;
  private final Map<String, String> qualified = new ConcurrentHashMap<>();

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

  /** The next leader will log in as this user, too, and can end only the sessions that it may. */
  String user() {
    return user;
  }

  /** Adds the schema to the fence's tables in a constant query. */
  String qualify(String query) {
    return schema.isEmpty()
        ? query
        : qualified.computeIfAbsent(
            query, sql -> sql.replace("from primacy_fence", "from " + schema + ".primacy_fence"));
  }

  boolean hasUrlOf(Connection connection) throws SQLException {
    return url.equals(urlOf(connection));
  }

  /** Whether the URLs name the same servers and database, whatever their options are. */
  boolean hasAddressOf(Connection connection) throws SQLException {
    return withoutOptions(url).equals(withoutOptions(urlOf(connection)));
  }

  private static String withoutOptions(String url) {
    return url.replaceFirst("\\?.*", "");
  }

  boolean hasCatalogOf(Connection connection) throws SQLException {
    return catalog.equals(connection.getCatalog());
  }

  private static String urlOf(Connection connection) throws SQLException {
    return String.valueOf(connection.getMetaData().getURL());
  }
}
