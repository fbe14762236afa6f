package io.primacy.election.jdbc.internal;

import io.primacy.election.spi.Capability;
import io.primacy.election.spi.ElectionProvider;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import javax.sql.DataSource;

/**
 * A store in an SQL database, which can be the application's own. The {@code url} setting selects a
 * different database. The Spring Boot starter discovers SQL stores through this interface.
 */
public interface SqlProvider extends ElectionProvider {

  /** What every SQL store can do. */
  Set<Capability> CAPABILITIES =
      Set.of(
          Capability.SURVIVES_FULL_RESTART,
          Capability.SURVIVES_OPERATOR_DELETION,
          Capability.REMOTE_CLIENTS);

  /** Returns the supported databases for messages, such as "MySQL or MariaDB". */
  String title();

  /**
   * Returns a provider that uses the application's database.
   *
   * @throws IllegalArgumentException if the data source does not contain the URL of such a database
   */
  ElectionProvider inDatabaseOf(DataSource application);

  /**
   * Returns a provider that uses the database named in the store's settings.
   *
   * @param application returns the data source of the application, if it has one
   */
  default ElectionProvider besideDatabaseOf(Supplier<Optional<DataSource>> application) {
    return this;
  }
}
