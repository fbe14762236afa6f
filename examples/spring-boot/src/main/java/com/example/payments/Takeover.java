package com.example.payments;

import io.primacy.spring.LeadershipEvent;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/** A new leader's startup work. Its jobs and message listeners begin when this has returned. */
@Component
class Takeover {

  private final Ledger ledger;

  Takeover(Ledger ledger) {
    this.ledger = ledger;
  }

  @EventListener
  void granted(LeadershipEvent.Granted event) {
    // If you add a second election, check event.leadership().election() here.
    ledger.openJournal(event.leadership().token().value());
  }
}
