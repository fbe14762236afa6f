package com.example.payments;

import io.primacy.election.HeldLock;
import io.primacy.spring.LockGuard;
import jakarta.persistence.EntityManager;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.server.ResponseStatusException;

/** The customers' balances, which only the holder of an account's lock may change. */
@Service
class Accounts {

  private final EntityManager entities;
  private final LockGuard lockGuard;

  Accounts(EntityManager entities, LockGuard lockGuard) {
    this.entities = entities;
    this.lockGuard = lockGuard;
  }

  @Transactional
  void transfer(HeldLock lock, Transfer transfer) {
    lockGuard.guard(lock); // Before the first read.
    if (entities.find(Transfer.class, transfer.id) != null) {
      return;
    }
    Account payer = account(transfer.payer);
    Account payee = account(transfer.payee);
    if (payer.cents < transfer.cents) {
      throw new ResponseStatusException(HttpStatus.UNPROCESSABLE_CONTENT, "Insufficient funds");
    }
    payer.cents -= transfer.cents;
    payee.cents += transfer.cents;
    entities.persist(transfer);
  }

  private Account account(String id) {
    Account account = entities.find(Account.class, id);
    if (account == null) {
      throw new ResponseStatusException(HttpStatus.NOT_FOUND, "There is no account " + id);
    }
    return account;
  }
}
