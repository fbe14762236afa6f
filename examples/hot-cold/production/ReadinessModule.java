package com.example.hotcold;

import com.google.inject.AbstractModule;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.primacy.election.Elections;
import io.primacy.election.VoterStatus;
import io.primacy.election.service.NodeExtension;
import io.primacy.election.service.NodeStatus;
import io.primacy.guice.PrimacyBinder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Keeps a pod unready until its voter has joined. See docs/stores/voters-in-kubernetes.md. */
final class ReadinessModule extends AbstractModule {

  @Override
  protected void configure() {
    PrimacyBinder.newBinder(binder()).addExtension().toInstance(new Endpoint());
  }

  private static final class Endpoint implements NodeExtension {
    // With the default single thread, one silent client would block all others. Also set
    // sun.net.httpserver.maxReqTime, as the example's Main does.
    private final ExecutorService threads = Executors.newFixedThreadPool(8);
    private volatile HttpServer server;
    // Never reset, because a lost majority would make all pods unready at once.
    private volatile boolean joined;

    @Override
    public void open(NodeStatus status) {
      int port = Integer.getInteger("readiness.port", 9450);
      try {
        server = HttpServer.create(new InetSocketAddress(port), 0);
      } catch (IOException e) {
        throw new UncheckedIOException("Cannot listen at readiness.port = " + port, e);
      }
      server.createContext("/ready", exchange -> answer(exchange, status));
      server.setExecutor(threads);
      server.start();
    }

    private void answer(HttpExchange exchange, NodeStatus status) throws IOException {
      try (exchange) {
        if (isOwnVoterUpToDate(status.elections())) {
          joined = true;
        }
        exchange.sendResponseHeaders(joined && status.problem().isEmpty() ? 200 : 503, -1);
      }
    }

    private static boolean isOwnVoterUpToDate(Elections elections) {
      return elections.voters().stream()
          .flatMap(group -> group.voters().stream())
          .filter(voter -> voter.node().orElse("").equals(elections.config().node()))
          .anyMatch(voter -> voter.state() == VoterStatus.State.UP_TO_DATE);
    }

    @Override
    public void close() {
      if (server != null) {
        server.stop(0);
      }
      threads.shutdownNow();
    }
  }
}
