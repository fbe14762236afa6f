package io.primacy.ledger;

import java.util.Random;
import org.springframework.dao.DataAccessException;

/** Every invoice is paid once. */
record InvoiceWorkload(Database database) implements Workload {

  /* Keeps a batch waiting, so that the job is nearly always running. */
  @Override
  public void submit(Random random) {
    if (database.count("invoice where run is null") == 0) {
      try {
        add(random.nextInt(10, 50));
      } catch (DataAccessException e) {
        Timeline.note("Cannot add invoices now: " + e.getMessage());
      }
    }
  }

  void add(int invoices) {
    database.update("insert into invoice (cents) select generate_series(1, ?)", invoices);
  }

  @Override
  public void awaitProgress() {
    long before = database.count("invoice where paid");
    Timeline.waitFor("an invoice is paid")
        .until(() -> database.count("invoice where paid") > before);
  }

  @Override
  public void awaitDone() {
    Timeline.waitFor("all invoices are in a complete run")
        .until(() ->
            database.count(
                    "invoice left join payment_run r on r.id = run where complete is not true")
                == 0);
  }

  @Override
  public void judge(Verdict verdict) {
    verdict.forbid(
        "unpaid invoices in complete runs",
        database.strings(
            """
            select 'invoice-' || i.id from invoice i join payment_run r on r.id = run where complete
            except select reference from booking
            """));
    verdict.forbid(
        "invoices paid twice",
        database.strings(
            """
            select reference from booking where reference like 'invoice-%'
            group by reference having count(*) > 1
            """));
  }
}
