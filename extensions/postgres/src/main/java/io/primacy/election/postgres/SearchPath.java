package io.primacy.election.postgres;

import static java.util.stream.Collectors.joining;

import io.primacy.election.internal.stores.StoreWarning;
import io.primacy.election.jdbc.internal.Dialect;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps Primacy's schema from hiding the application's tables. PostgreSQL's default search path is
 * {@code "$user", public}. So once a schema has the name of the application's role, {@code CREATE
 * TABLE IF NOT EXISTS} and migration tools create new, empty tables there, and queries use those.
 *
 * <p>The remedy moves {@code "$user"} to the end of the role's path. It must stay in the path,
 * because connections that are already open still create their tables there.
 */
final class SearchPath {

  private static final int MAX_NAMES_IN_MESSAGE = 5;

  /*
   * Reads the role's search path at login, because Primacy's connection overrides it. If that path
   * began with "$user", a later ALTER ROLE takes precedence. PostgresConnection replaces %s with
   * the schema.
   */
  private static final String PATH_AT_LOGIN =
      """
      SELECT coalesce((
        SELECT substring(entry FROM '=(.*)') FROM pg_db_role_setting, unnest(setconfig) entry
         WHERE starts_with(reset_val, '"$user"') AND starts_with(entry, 'search_path=')
           AND setrole = quote_ident(session_user)::regrole
           AND setdatabase = (SELECT oid FROM pg_database WHERE datname = current_database())),
        reset_val)
      FROM pg_settings WHERE name = 'search_path' AND current_user = btrim('%s', '"')
      """;

  /*
   * Selects the application's tables. Leaves out Primacy's tables, those of extensions, and those
   * that the role cannot write to.
   */
  private static final String TABLES =
      """
      SELECT nspname, relname, nspname = current_user
        FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
       WHERE relkind IN ('r', 'p') AND NOT relispartition AND has_table_privilege(c.oid, 'INSERT')
         AND CASE WHEN nspname = current_user THEN relname NOT IN ('record', 'server')
                  ELSE nspname = ANY(?) AND nspname <> 'pg_catalog' END
         AND NOT EXISTS (SELECT FROM pg_depend WHERE objid = c.oid AND deptype = 'e')
       ORDER BY 1, 2 LIMIT 10000
      """;

  private static final String ALTER_ROLE =
      "SELECT 'ALTER ROLE ' || quote_ident(session_user)"
          + " || ' IN DATABASE ' || quote_ident(current_database())";

  private record Table(String schema, String name) {}

  private final PostgresConnection database;
  private final List<String> path;
  private final List<String> tablesInPrimacySchema = new ArrayList<>();
  private final List<Table> tablesInOtherSchemas = new ArrayList<>();

  private SearchPath(PostgresConnection database, List<String> path) {
    this.database = database;
    this.path = path;
  }

  static SearchPath read(PostgresConnection database) throws SQLException {
    SearchPath searchPath =
        new SearchPath(database, ApplicationSchema.elements(database.text(PATH_AT_LOGIN)));
    if (searchPath.path.contains(ApplicationSchema.USER_PLACEHOLDER)) {
      database.query(
          TABLES,
          row -> {
            if (row.getBoolean(3)) {
              searchPath.tablesInPrimacySchema.add(row.getString(2));
            } else {
              searchPath.tablesInOtherSchemas.add(new Table(row.getString(1), row.getString(2)));
            }
          },
          (Object) searchPath.path.toArray(String[]::new));
    }
    return searchPath;
  }

  /**
   * Returns the statement that protects the application's tables. Empty if no table is at risk, or
   * if some are already in Primacy's schema, because reordering the path could then hide those.
   */
  Optional<String> reorderingSql() throws SQLException {
    boolean isAtRisk =
        path.indexOf(ApplicationSchema.USER_PLACEHOLDER) == 0
            && !tablesInOtherSchemas.isEmpty()
            && tablesInPrimacySchema.stream().allMatch(SearchPath::isFenceTable)
            && duplicates().isEmpty();
    if (!isAtRisk) {
      return Optional.empty();
    }
    String reordered =
        Stream.concat(path.stream().skip(1), Stream.of(ApplicationSchema.USER_PLACEHOLDER))
            .map(name -> '"' + name.replace("\"", "\"\"") + '"')
            .collect(joining(", "));
    return Optional.of(database.text(ALTER_ROLE) + " SET search_path = " + reordered + ";");
  }

  /*
   * The fence's tables do not prevent reordering, because the fence finds them anywhere in the
   * path.
   */
  private static boolean isFenceTable(String table) {
    return table.startsWith("primacy_");
  }

  /** Returns a warning if tables are hidden or at risk. */
  Optional<String> problem() throws SQLException {
    String cause =
        "Primacy's schema %s has the name of the role, so it is in the role's search_path. "
            .formatted(database.schema());
    List<String> duplicates = duplicates();
    if (!duplicates.isEmpty()) {
      return Optional.of(
          StoreWarning.unsafe(
              cause
                  + "Tables now exist twice, and the application sees the rows of only one: that schema"
                  + " has its own version of "
                  + duplicates.stream().limit(MAX_NAMES_IN_MESSAGE).collect(joining(", "))
                  + (duplicates.size() > MAX_NAMES_IN_MESSAGE ? " and others" : "")
                  + ". Stop the application, merge each pair, and drop the table in Primacy's schema."
                  + " Then run 'primacy doctor' as this role before you start it."));
    }
    return reorderingSql()
        .map(sql ->
            cause
                + "It comes first there, so the application's next migration can create empty"
                + " tables that hide those in "
                + tablesInOtherSchemas.getFirst().schema()
                + ". Before the next start, run this in the database: "
                + sql
                + Dialect.END_OF_SQL);
  }

  private List<String> duplicates() {
    return tablesInOtherSchemas.stream()
        .filter(table -> tablesInPrimacySchema.contains(table.name()))
        .map(table -> table.schema() + "." + table.name())
        .toList();
  }
}
