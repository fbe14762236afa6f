package io.primacy.ledger;

/** A leader commits only after its own startup work, and before that of the next leader. */
final class CommitOrder {

  /* Uses only the example's tables and audit.sql, so it does not rely on what Primacy reports. */
  private static final String COMMITS =
      """
      select format('%s by %s at %s in journal %s', coalesce(reference, 'opening'), instance, at, journal)
      from (select *, max(journal) filter (where reference is null) over (order by position) as newest
            from commit_order) commits
      """;

  private CommitOrder() {}

  static void judge(Database database, Verdict verdict) {
    verdict.forbid(
        "commits of a former leader",
        database.strings(COMMITS + "where journal > 0 and journal < newest"));
    verdict.forbid(
        "bookings without the leader's startup work",
        database.strings(COMMITS + "where journal = 0 or journal > coalesce(newest, 0)"));
  }
}
