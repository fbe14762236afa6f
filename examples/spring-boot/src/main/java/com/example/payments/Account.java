package com.example.payments;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

@Entity
class Account {

  @Id String id = "";
  long cents;
}
