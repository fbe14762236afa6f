package com.example.payments;

import io.primacy.spring.LeaderOnly;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Pays the open invoices on several threads. */
@Component
class InvoiceJob {

  private static final int WORKERS = 4;

  private final Invoices invoices;

  InvoiceJob(Invoices invoices) {
    this.invoices = invoices;
  }

  @Scheduled(cron = "${payments.cron}", zone = "UTC")
  @LeaderOnly(makeUpMissed = true, repeatUnfinished = true)
  void payInvoices() throws InterruptedException, ExecutionException {
    long run = invoices.beginOrResumeRun();
    // The fence does not follow work to other threads, so each worker calls a fenced method.
    List<Callable<Object>> payments =
        invoices.unpaidIn(run).stream()
            .map(id -> Executors.callable(() -> invoices.pay(id)))
            .toList();
    // A handover waits for this method, so this method must wait for its workers. An interrupt
    // cancels the payments, and close() then waits for those that are still running.
    try (ExecutorService workers = Executors.newFixedThreadPool(WORKERS)) {
      for (Future<Object> payment : workers.invokeAll(payments)) {
        payment.get();
      }
    }
    invoices.completeRun(run);
  }
}
