package io.primacy.election.core.election;

import io.primacy.election.Contender;
import io.primacy.election.internal.admin.WorkReports;

/** What this node runs while it leads an election, and what the election can ask about it. */
public record Work(Contender contender, WorkReports reports) {

  public Work(Contender contender) {
    this(contender, WorkReports.plain(contender));
  }
}
