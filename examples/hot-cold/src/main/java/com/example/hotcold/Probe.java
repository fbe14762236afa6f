package com.example.hotcold;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.primacy.election.service.NodeExtension;
import io.primacy.election.service.NodeStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Answers a load balancer with 200 while this node's work is active, and otherwise with 503. */
final class Probe implements NodeExtension {

  private final URI address;
  // Several threads, so that one slow client cannot make the leader look dead.
  private final ExecutorService threads = Executors.newFixedThreadPool(8);
  private volatile HttpServer server;

  Probe(URI address) {
    this.address = address;
  }

  @Override
  public void open(NodeStatus status) {
    try {
      server = HttpServer.create(new InetSocketAddress(address.getHost(), address.getPort()), 0);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot listen at ledger.probe = " + address, e);
    }
    server.createContext(address.getPath(), exchange -> answer(exchange, status));
    server.setExecutor(threads);
    server.start();
  }

  private static void answer(HttpExchange exchange, NodeStatus status) throws IOException {
    try (exchange) {
      // Not isHeld(), which is also true while the work starts and stops.
      boolean active = status.election(LedgerModule.ELECTION).isActive();
      exchange.getResponseHeaders().set("Node", status.elections().node());
      exchange.sendResponseHeaders(active ? 200 : 503, -1);
    }
  }

  @Override
  public void close() {
    if (server != null) {
      server.stop(0);
    }
    threads.shutdownNow();
  }
}
