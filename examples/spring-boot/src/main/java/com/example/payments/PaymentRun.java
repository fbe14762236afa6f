package com.example.payments;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;

@Entity
class PaymentRun {

  @Id
  @GeneratedValue(strategy = GenerationType.IDENTITY)
  long id;

  boolean complete;
}
