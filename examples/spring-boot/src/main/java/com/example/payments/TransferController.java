package com.example.payments;

import io.primacy.election.Elections;
import io.primacy.election.HeldLock;
import java.time.Duration;
import java.util.Set;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** Takes transfers on every instance. The client chooses the id, so it can safely retry. */
@RestController
class TransferController {

  /* Longer than the lease, after which the keys of a crashed instance are free. */
  private static final Duration WAIT = Duration.ofSeconds(15);

  private final Elections elections;
  private final Accounts accounts;

  TransferController(Elections elections, Accounts accounts) {
    this.elections = elections;
    this.accounts = accounts;
  }

  @PutMapping("/transfers/{id}")
  void transfer(
      @PathVariable String id,
      @RequestParam String from,
      @RequestParam String to,
      @RequestParam long cents)
      throws InterruptedException {
    if (cents <= 0 || from.equals(to)) {
      throw new ResponseStatusException(
          HttpStatus.BAD_REQUEST, "A transfer needs two accounts and a positive amount");
    }
    // Lock before the transaction begins, so that a waiting request holds no connection.
    try (HeldLock lock =
        elections
            .locks("accounts")
            .tryLock(Set.of(from, to), "transfer " + id, WAIT)
            .orElseThrow(
                () -> new ResponseStatusException(HttpStatus.CONFLICT, "An account is busy"))) {
      accounts.transfer(lock, new Transfer(id, from, to, cents));
    }
  }
}
