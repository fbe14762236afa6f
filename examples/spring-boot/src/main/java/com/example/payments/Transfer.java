package com.example.payments;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

@Entity
class Transfer {

  @Id String id = "";
  String payer = "";
  String payee = "";
  long cents;

  protected Transfer() {}

  Transfer(String id, String payer, String payee, long cents) {
    this.id = id;
    this.payer = payer;
    this.payee = payee;
    this.cents = cents;
  }
}
