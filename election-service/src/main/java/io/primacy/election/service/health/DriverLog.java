package io.primacy.election.service.health;

import java.sql.SQLException;
import java.util.List;
import java.util.logging.Filter;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the PostgreSQL driver from logging the URL of a health check, which may contain a password.
 * The driver's exceptions give the same information. The loggers belong to the application, so
 * their levels stay as they are, and this filter drops only what they log during Primacy's own
 * calls.
 */
final class DriverLog implements Filter {

  /** The loggers that print URLs. A strong reference keeps their filters alive. */
  private static final List<Logger> LOGGERS =
      List.of(
          Logger.getLogger("org.postgresql.Driver"),
          Logger.getLogger("org.postgresql.util.PGPropertyUtil"));

  private static final ThreadLocal<Boolean> IS_MUTED = ThreadLocal.withInitial(() -> false);

  /** A call that passes a URL to the drivers. */
  interface Call<T> {
    T run() throws SQLException;
  }

  private final @Nullable Filter applicationFilter;

  private DriverLog(@Nullable Filter applicationFilter) {
    this.applicationFilter = applicationFilter;
  }

  static <T> T muted(Call<T> call) throws SQLException {
    install();
    IS_MUTED.set(true);
    try {
      return call.run();
    } finally {
      IS_MUTED.remove();
    }
  }

  /* Runs before each call, because the application can replace a filter at any time. */
  private static synchronized void install() {
    for (Logger logger : LOGGERS) {
      Filter current = logger.getFilter();
      if (!(current instanceof DriverLog)) {
        logger.setFilter(new DriverLog(current));
      }
    }
  }

  @Override
  public boolean isLoggable(LogRecord record) {
    return !IS_MUTED.get() && (applicationFilter == null || applicationFilter.isLoggable(record));
  }
}
