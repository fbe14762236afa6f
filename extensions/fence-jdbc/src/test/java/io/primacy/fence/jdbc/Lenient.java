package io.primacy.fence.jdbc;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** A caller as in Spring, whose transactions in other databases run without a guard. */
record Lenient(List<FenceEntry> entries, List<String> warnings) implements FencedConnection.Caller {

  Lenient(FenceEntry entry) {
    this(List.of(entry), new ArrayList<>());
  }

  @Override
  public boolean requiresGuard() {
    return false;
  }

  @Override
  public SQLException refusal(FenceEntry entry, Exception reason) {
    return new SQLException(reason);
  }

  @Override
  public void unfenced(String warning) {
    warnings.add(warning);
  }
}
