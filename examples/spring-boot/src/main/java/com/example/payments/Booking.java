package com.example.payments;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;

@Entity
class Booking {

  @Id
  @GeneratedValue(strategy = GenerationType.IDENTITY)
  long id;

  long journal;
  String reference = "";
  long cents;

  protected Booking() {}

  Booking(long journal, String reference, long cents) {
    this.journal = journal;
    this.reference = reference;
    this.cents = cents;
  }
}
