package io.primacy.election.jdbc.internal;

import java.sql.SQLException;
import java.util.concurrent.CompletionStage;

/** Runs blocking database calls one after the other, on a thread that may block. */
interface SqlExecutor {

  /** Something that blocks until the database answers. */
  interface Call<T> {
    T execute() throws SQLException;
  }

  <T> CompletionStage<T> submit(Call<T> call);
}
