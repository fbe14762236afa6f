package com.example.payments;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

@Entity
class Journal {

  @Id long id;

  protected Journal() {}

  Journal(long id) {
    this.id = id;
  }
}
