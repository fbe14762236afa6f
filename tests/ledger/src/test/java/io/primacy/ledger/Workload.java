package io.primacy.ledger;

import java.util.Random;

/** One kind of work for the service, together with the rules for its outcome. */
interface Workload {

  default int clients() {
    return 1;
  }

  /** Submits some work. Each client calls this repeatedly, on its own thread. */
  void submit(Random random) throws Exception;

  /** Waits until the service has done more of this work. */
  void awaitProgress();

  /** Waits until the service claims to have done everything that was submitted. */
  void awaitDone();

  void judge(Verdict verdict) throws Exception;
}
