package com.example.payments;

import io.primacy.spring.LeaderOnly;
import jakarta.persistence.EntityManager;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** The books. Each leadership writes its own journal, which is numbered by its fencing token. */
@Service
@LeaderOnly
@Transactional
class Ledger {

  private final EntityManager entities;
  private volatile long journal;

  Ledger(EntityManager entities) {
    this.entities = entities;
  }

  void openJournal(long token) {
    entities.persist(new Journal(token));
    journal = token;
  }

  void book(String reference, long cents) {
    entities.persist(new Booking(journal, reference, cents));
  }

  boolean isBooked(String reference) {
    return !entities
        .createQuery("from Booking where reference = :reference", Booking.class)
        .setParameter("reference", reference)
        .getResultList()
        .isEmpty();
  }
}
