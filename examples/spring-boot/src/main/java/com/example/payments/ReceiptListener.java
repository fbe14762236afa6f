package com.example.payments;

import io.primacy.spring.LeaderOnly;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.Payload;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/** Books the money that the bank reports as received. Only the leader consumes the queue. */
@Component
class ReceiptListener {

  private final Ledger ledger;

  ReceiptListener(Ledger ledger) {
    this.ledger = ledger;
  }

  @JmsListener(destination = "receipts")
  @LeaderOnly
  @Transactional
  void receive(@Header String receipt, @Payload long cents) {
    String reference = "receipt-" + receipt;
    // After a crash between the commit and the acknowledgement, the message arrives again.
    if (!ledger.isBooked(reference)) {
      ledger.book(reference, cents);
    }
  }
}
