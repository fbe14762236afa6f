package com.example.payments;

import io.primacy.spring.LeaderOnly;
import jakarta.persistence.EntityManager;
import java.util.List;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** The transactions of a payment run. The database rejects them once another instance leads. */
@Service
@LeaderOnly
@Transactional
class Invoices {

  private final EntityManager entities;
  private final Ledger ledger;

  Invoices(EntityManager entities, Ledger ledger) {
    this.entities = entities;
    this.ledger = ledger;
  }

  /** Adds all new invoices to the run that was cut short, or else to a new one. */
  long beginOrResumeRun() {
    List<PaymentRun> incomplete =
        entities
            .createQuery("from PaymentRun where complete = false", PaymentRun.class)
            .getResultList();
    PaymentRun run = incomplete.isEmpty() ? new PaymentRun() : incomplete.get(0);
    entities.persist(run);
    entities
        .createQuery("update Invoice set run = :run where run is null")
        .setParameter("run", run.id)
        .executeUpdate();
    return run.id;
  }

  List<Long> unpaidIn(long run) {
    return entities
        .createQuery("select id from Invoice where run = :run and paid = false", Long.class)
        .setParameter("run", run)
        .getResultList();
  }

  void pay(long id) {
    Invoice invoice = entities.find(Invoice.class, id);
    ledger.book("invoice-" + id, -invoice.cents);
    invoice.paid = true;
  }

  void completeRun(long run) {
    entities.find(PaymentRun.class, run).complete = true;
  }
}
