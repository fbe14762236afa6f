package io.primacy.election.mysql;

import static io.primacy.election.jdbc.internal.RecoverySql.PROGRESS;
import static java.nio.charset.StandardCharsets.US_ASCII;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The versions of records that are created in the days after a recovery or a {@linkplain
 * MysqlRaiseSql raise}, both of which move all versions above any that may have been lost.
 *
 * <p>Such a record starts at {@code floor + ticks}. The <em>floor</em> is the version above which
 * the recovery or raise has put all records, and <em>ticks</em> are the tenths of a millisecond
 * since then, on the server's clock.
 *
 * <p>At other times, a new record <em>draws</em> an {@linkplain Origins origin}: it takes the next
 * block of versions from a counter. That is unsafe right after a recovery. Floors are derived from
 * the server's clock, and a new block would be minutes ahead of that clock. If the record were then
 * lost, the next floor would be below its tokens, which could repeat. Ticks pass faster than a
 * record can be written, so a deleted record still comes back with a higher version.
 *
 * @param startTicks the server's time in ticks, before any raised record was written
 * @param progressVersion the version of the row that holds the recovery's progress. An older
 *     release changes that row when it sets a higher floor, but does not update this reserve, so a
 *     different version makes the reserve void
 */
record ReservedVersions(long floor, long startTicks, long progressVersion) {

  /**
   * The path of the internal row. Its column {@code writes} holds the floor, so that the highest
   * floor wins a race.
   */
  static final String PATH = "reserved";

  /** The server's time in tenths of a millisecond. It stands still during a statement. */
  static final String TICKS =
      "(TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(6)) DIV 100)";

  /**
   * The number of reserved versions. They last three and a half days, in which the version clock
   * advances by 900 origins.
   */
  private static final long SIZE = 3 * Origins.VERSIONS_PER_ORIGIN;

  private static final String PROGRESS_VERSION =
      "(SELECT COALESCE(MAX(p.writes), 0) FROM primacy_record p WHERE p.path = '" + PROGRESS + "')";

  private static final Pattern VALUE = Pattern.compile("since=(\\d{1,18}) recoveries=(\\d{1,18})");

  /** Returns the reserve that is in force, or empty if new records must draw an origin. */
  static Optional<ReservedVersions> current(MysqlConnection database) throws SQLException {
    List<ReservedVersions> found = new ArrayList<>();
    database.query(
        "SELECT writes, %s, %s, %s FROM primacy_record WHERE path = ?"
            .formatted(MysqlRecordSql.VALUE, TICKS, PROGRESS_VERSION),
        row -> {
          Optional<ReservedVersions> stored = decode(row.getLong(1), row.getBytes(2));
          if (stored.isPresent() && stored.get().applies(row.getLong(3), row.getLong(4))) {
            found.add(stored.get());
          }
        },
        PATH);
    // The reserve ends once an origin has been drawn after it, as can happen if the server's clock
    // went back. That record may have been deleted since, and must not come back with a lower,
    // reserved version.
    return found.isEmpty() || Origins.hasDrawnAfter(found.getFirst().lastOrigin(), database)
        ? Optional.empty()
        : Optional.of(found.getFirst());
  }

  private static Optional<ReservedVersions> decode(long floor, byte[] value) {
    Matcher fields = VALUE.matcher(new String(value, US_ASCII));
    return fields.matches()
        ? Optional.of(
            new ReservedVersions(
                floor, Long.parseLong(fields.group(1)), Long.parseLong(fields.group(2))))
        : Optional.empty();
  }

  byte[] encode() {
    return ("since=" + startTicks + " recoveries=" + progressVersion).getBytes(US_ASCII);
  }

  private boolean applies(long ticks, long currentProgressVersion) {
    return startTicks < ticks
        && ticks < startTicks + SIZE
        && currentProgressVersion == progressVersion;
  }

  /**
   * Returns {@link #applies} as an SQL condition for the insert, because a process can freeze
   * between its query and its insert.
   */
  String stillAppliesSql() {
    return TICKS
        + " BETWEEN "
        + startTicks
        + " AND "
        + (startTicks + SIZE)
        + " AND "
        + PROGRESS_VERSION
        + " = "
        + progressVersion;
  }

  long firstOrigin() {
    return (floor + 1) / Origins.VERSIONS_PER_ORIGIN;
  }

  /**
   * Returns the SQL expression for a new record's {@code writes}, its offset from {@link
   * #firstOrigin}.
   */
  String initialWritesColumnSql() {
    return TICKS + " - " + startTicks + " + " + (floor + 1) % Origins.VERSIONS_PER_ORIGIN;
  }

  /**
   * Returns the last reserved origin, above which the counter continues. It includes a spare block,
   * which leaves each record room for 10^9 writes.
   */
  long lastOrigin() {
    return (floor + 1 + SIZE) / Origins.VERSIONS_PER_ORIGIN + 1;
  }
}
