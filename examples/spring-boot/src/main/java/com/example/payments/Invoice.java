package com.example.payments;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import org.jspecify.annotations.Nullable;

@Entity
class Invoice {

  @Id long id;
  long cents;
  @Nullable Long run;
  boolean paid;
}
