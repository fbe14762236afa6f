package io.primacy.election.node.http;

import io.primacy.election.internal.text.Nearest;
import io.primacy.election.node.config.HttpConfig;
import io.primacy.election.node.console.EventSink;
import io.primacy.election.node.console.Json;
import io.primacy.election.node.console.NodeEvents;
import io.primacy.election.node.console.StatusDocument;
import io.primacy.election.node.metrics.NodeMetrics;
import io.primacy.election.service.ElectionStatus;
import io.primacy.election.service.NodeExtension;
import io.primacy.election.service.NodeStatus;
import io.primacy.election.service.internal.SnapshotCache;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import tools.jackson.databind.node.ObjectNode;

/** Opens the HTTP port of a node, for load balancers, probes, Prometheus and browsers. */
public final class NodeEndpoints implements NodeExtension {

  private final HttpConfig config;
  private final NodeMetrics metrics;
  private final EventSink events;
  private Optional<EndpointServer> server = Optional.empty(); // Accessed only by open and close.

  public NodeEndpoints(HttpConfig config, NodeMetrics metrics, EventSink events) {
    this.config = config;
    this.metrics = metrics;
    this.events = events;
  }

  @Override
  public void open(NodeStatus node) {
    Map<String, Endpoint> endpoints = new Endpoints(node, metrics).all();
    server = Optional.of(EndpointServer.open(config, node.elections().node(), endpoints));
    events.accept(NodeEvents.httpStarted(config.address()));
  }

  @Override
  public void close() {
    server.ifPresent(EndpointServer::close);
  }

  /** The endpoints of a node. All of them answer from memory. */
  static final class Endpoints {

    private final NodeStatus node;
    private final Set<String> electionNames;
    private final NodeMetrics metrics;
    private final LoopMonitor loopMonitor;
    private final SnapshotCache snapshot;

    Endpoints(NodeStatus node, NodeMetrics metrics) {
      this.node = node;
      this.electionNames = new HashSet<>(node.names());
      this.metrics = metrics;
      this.loopMonitor =
          new LoopMonitor(System::nanoTime, node.elections().config().timing().lease());
      this.snapshot = new SnapshotCache(node, node.clock(), System::nanoTime);
    }

    Map<String, Endpoint> all() {
      Map<String, Endpoint> all = new TreeMap<>();
      all.put("leader", singleElectionEndpoint(Probe::active));
      all.put("active", singleElectionEndpoint(Probe::active));
      all.put(
          "standby",
          singleElectionEndpoint(electionStatus -> Probe.standby(electionStatus, node.session())));
      all.put("ready", this::ready);
      all.put("healthy", this::healthy);
      all.put("live", this::live);
      all.put("status", this::status);
      all.put("metrics", this::metrics);
      all.put("cluster", this::cluster);
      Endpoint.Response page = StatusPage.load();
      all.put("", request -> page);
      return all;
    }

    private Endpoint.Response live(Endpoint.Request request) {
      if (request.election().isPresent()) {
        return Endpoint.Response.problem(
            Endpoint.Response.BAD_REQUEST, "/live checks the process. Omit the election.");
      }
      Probe verdict = Probe.live(node.failure(), loopMonitor.checkLoopIsRunning(node.session()));
      return Endpoint.Response.yesOrNo(verdict.passes(), toJson(verdict));
    }

    private Endpoint.Response healthy(Endpoint.Request request) {
      if (request.election().isPresent()) {
        return Endpoint.Response.problem(
            Endpoint.Response.BAD_REQUEST, "/healthy checks the process. Omit the election.");
      }
      Probe verdict = Probe.healthy(node.problem(), node.checks());
      return Endpoint.Response.yesOrNo(verdict.passes(), toJson(verdict));
    }

    private Endpoint.Response ready(Endpoint.Request request) {
      return respondForElections(
          request,
          statuses -> {
            Probe verdict = Probe.ready(statuses, node.session());
            ObjectNode object = toJson(verdict);
            ObjectNode states = object.putObject("elections");
            statuses.forEach(electionStatus ->
                states.put(electionStatus.election(), electionStatus.state().phase().word()));
            return Endpoint.Response.yesOrNo(verdict.passes(), object);
          });
    }

    private Endpoint.Response status(Endpoint.Request request) {
      return respondForElections(
          request,
          elections -> {
            // The sessions are read first, because the document fixes its time when it is created.
            var sessions = elections.stream().map(node::watchedSessions).toList();
            StatusDocument document =
                new StatusDocument(node.elections().config(), node.clock())
                    .addThisNode(node.session(), node.checks());
            // Replaces the configured name, because the node may have taken a free name since.
            document.json().put("node", node.elections().node());
            for (int i = 0; i < elections.size(); i++) {
              document.add(elections.get(i), sessions.get(i));
            }
            node.warning().ifPresent(warning -> document.json().put("warning", warning));
            return Endpoint.Response.json(Endpoint.Response.OK, document.json());
          });
    }

    private Endpoint.Response cluster(Endpoint.Request request) {
      return request.election().isPresent()
          ? Endpoint.Response.problem(
              Endpoint.Response.BAD_REQUEST, "/cluster returns all elections. Omit the election.")
          : Endpoint.Response.json(Endpoint.Response.OK, Json.object(snapshot.document()));
    }

    private Endpoint.Response metrics(Endpoint.Request request) {
      if (request.election().isPresent()) {
        return Endpoint.Response.problem(
            Endpoint.Response.BAD_REQUEST, "/metrics returns all elections. Omit the election.");
      }
      NodeMetrics.Scrape scrape = metrics.scrape(request.accept());
      return new Endpoint.Response(Endpoint.Response.OK, scrape.contentType(), scrape.text());
    }

    /**
     * Returns an endpoint that probes one election, which the request must name if there are
     * several.
     */
    private Endpoint singleElectionEndpoint(Function<ElectionStatus, Probe> probe) {
      return request -> {
        List<String> names = node.names();
        if (request.election().isEmpty() && names.size() > 1) {
          return Endpoint.Response.problem(
              Endpoint.Response.BAD_REQUEST,
              "This node is a candidate in several elections: "
                  + String.join(", ", names)
                  + ". Name one: append /"
                  + names.get(0)
                  + " or ?election="
                  + names.get(0)
                  + ".");
        }
        return respondForElections(request, statuses -> probeResponse(probe, statuses.get(0)));
      };
    }

    private Endpoint.Response probeResponse(
        Function<ElectionStatus, Probe> probe, ElectionStatus electionStatus) {
      Probe verdict = probe.apply(electionStatus);
      ObjectNode object = toJson(verdict).put("election", electionStatus.election());
      object.put("state", electionStatus.state().phase().word());
      electionStatus
          .held()
          .ifPresentOrElse(token -> object.put("token", token), () -> object.putNull("token"));
      return Endpoint.Response.yesOrNo(verdict.passes(), object);
    }

    /* Responds for the requested election, or for all elections if the request names none. */
    private Endpoint.Response respondForElections(
        Endpoint.Request request, Function<List<ElectionStatus>, Endpoint.Response> responder) {
      Optional<String> requested = request.election();
      if (requested.isEmpty()) {
        return responder.apply(node.all());
      }
      if (!electionNames.contains(requested.get())) {
        String hint =
            Nearest.to(requested.get(), node.names())
                .map(name -> " Closest: " + name + ".")
                .orElse(" There are: " + String.join(", ", node.names()) + ".");
        return Endpoint.Response.problem(
            Endpoint.Response.NOT_FOUND,
            "This node is not a candidate in the requested election." + hint);
      }
      return responder.apply(List.of(node.election(requested.get())));
    }

    private ObjectNode toJson(Probe verdict) {
      ObjectNode object = Json.object();
      object.put("node", node.elections().node()).put("yes", verdict.passes());
      verdict.failureReason().ifPresent(reason -> object.put("reason", reason));
      return object;
    }
  }
}
