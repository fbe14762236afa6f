package io.primacy.lab.bench;

import io.primacy.lab.bench.library.ElectionLibrary.Backend;
import io.primacy.lab.bench.report.Result.Figure;
import io.primacy.lab.bench.report.Result.Goal;
import io.primacy.postgres.PostgresServer;
import java.util.List;

/** The libraries that keep elections in PostgreSQL. */
final class PostgresElections extends DatabaseElections {

  PostgresElections() {
    super(Backend.POSTGRES);
  }

  @Override
  List<Goal> goals() {
    return List.of(
        Goal.ratio(
            "Crash failover on PostgreSQL, relative to ShedLock",
            "Primacy",
            KILLED,
            baseline(),
            1.0),
        Goal.ratio(
            "Handover on PostgreSQL, relative to ShedLock", "Primacy", CLOSE, baseline(), 1.0),
        Goal.never(
            "Writes of a former leader on PostgreSQL, with fence", "Primacy with fence", FROZEN));
  }

  @Override
  List<Figure> run(boolean quick, Progress progress) throws Exception {
    try (PostgresServer server = PostgresServer.start()) {
      use(Backend.POSTGRES, server.url());
      return super.run(quick, progress);
    }
  }
}
