package io.primacy.ledger;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** The threads that submit work. */
final class Clients {

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<?>> running = new ArrayList<>();
  private volatile boolean stopping;

  Clients(List<Workload> workloads, Random seeds) {
    for (Workload workload : workloads) {
      for (int i = 0; i < workload.clients(); i++) {
        Random random = new Random(seeds.nextLong());
        running.add(
            threads.submit(() -> {
              while (!stopping) {
                workload.submit(random);
                Fault.sleepUpTo(Duration.ofMillis(500), random);
              }
              return null;
            }));
      }
    }
  }

  /** Lets each client finish its request, and throws if one has crashed. */
  void stop() throws Exception {
    stopping = true;
    try {
      for (Future<?> client : running) {
        client.get(3, TimeUnit.MINUTES);
      }
    } finally {
      threads.shutdownNow();
    }
  }
}
