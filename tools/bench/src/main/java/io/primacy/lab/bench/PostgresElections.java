package io.primacy.lab.bench;

import io.primacy.lab.bench.library.ElectionLibrary.Backend;
import io.primacy.lab.bench.report.Result.Figure;
import io.primacy.postgres.PostgresServer;
import java.util.List;

/** The libraries that keep elections in PostgreSQL. */
final class PostgresElections extends DatabaseElections {

  PostgresElections() {
    super(Backend.POSTGRES);
  }

  @Override
  List<Figure> run(boolean quick, Progress progress) throws Exception {
    try (PostgresServer server = PostgresServer.start()) {
      use(server.url());
      return super.run(quick, progress);
    }
  }
}
