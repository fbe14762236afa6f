package io.primacy.election.node.http;

import io.primacy.election.ConfigurationException;
import io.primacy.election.Elections;
import io.primacy.election.node.config.HttpConfig;
import io.primacy.election.node.console.Json;
import io.primacy.election.service.internal.SnapshotCache;
import io.primacy.election.spi.Registration;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Serves the status page from a process that takes part in no election. */
public final class StatusPageServer {

  private StatusPageServer() {}

  /**
   * Opens the port.
   *
   * @param configuredElections the elections that the configuration lists
   * @param electionLister lists the elections in the store
   * @throws ConfigurationException if this machine has no such address, or the port is taken
   */
  public static Registration open(
      HttpConfig http,
      Elections elections,
      List<String> configuredElections,
      Supplier<CompletionStage<List<String>>> electionLister) {
    SnapshotCache snapshot =
        new SnapshotCache(
            elections, configuredElections, electionLister, Clock.systemUTC(), System::nanoTime);
    snapshot.refresh(); // Begins to read, so that the first visitor need not wait.
    Endpoint.Response page = StatusPage.load();
    Endpoint cluster =
        request -> Endpoint.Response.json(Endpoint.Response.OK, Json.object(snapshot.document()));
    Endpoint live =
        request -> Endpoint.Response.yesOrNo(/* yes= */ true, Json.object().put("yes", true));
    return EndpointServer.open(
            http, elections.node(), Map.of("", request -> page, "cluster", cluster, "live", live))
        ::close;
  }
}
