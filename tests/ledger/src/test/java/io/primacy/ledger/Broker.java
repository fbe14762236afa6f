package io.primacy.ledger;

import java.util.List;

/** A real message broker on 127.0.0.1. A destination is a queue or a topic. */
interface Broker {

  /** The Spring Boot properties that connect an application. */
  List<String> properties();

  void send(String destination, List<String> messages) throws Exception;

  /** How many messages the broker would still deliver. */
  long unacknowledged(String destination) throws Exception;
}
