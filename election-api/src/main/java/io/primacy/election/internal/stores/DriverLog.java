package io.primacy.election.internal.stores;

import java.util.List;
import java.util.logging.Filter;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the PostgreSQL driver from logging a URL from the settings, which may contain a password.
 * The driver's exceptions give the same information. The loggers belong to the application, so
 * their levels stay as they are, and this filter drops only what they log during Primacy's own
 * calls.
 */
public final class DriverLog {

  /** The loggers that print URLs. A strong reference keeps their filters alive. */
  private static final List<Logger> LOGGERS =
      List.of(
          Logger.getLogger("org.postgresql.Driver"),
          Logger.getLogger("org.postgresql.util.PGPropertyUtil"));

  private static final ScopedValue<Boolean> IS_MUTED = ScopedValue.newInstance();

  /** A call that passes a URL to the drivers. */
  public interface Call<T, X extends Exception> {
    T run() throws X;
  }

  private record Muting(@Nullable Filter applicationFilter) implements Filter {
    @Override
    public boolean isLoggable(LogRecord record) {
      return !IS_MUTED.orElse(false)
          && (applicationFilter == null || applicationFilter.isLoggable(record));
    }
  }

  private DriverLog() {}

  public static <T, X extends Exception> T muted(Call<T, X> call) throws X {
    install();
    return ScopedValue.where(IS_MUTED, true).call(call::run);
  }

  /* Runs before each call, because the application can replace a filter at any time. */
  private static synchronized void install() {
    for (Logger logger : LOGGERS) {
      Filter current = logger.getFilter();
      if (!(current instanceof Muting)) {
        logger.setFilter(new Muting(current));
      }
    }
  }
}
