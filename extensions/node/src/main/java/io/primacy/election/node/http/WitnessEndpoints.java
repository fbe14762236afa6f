package io.primacy.election.node.http;

import io.primacy.election.node.config.NodeConfig.WitnessConfig;
import io.primacy.election.node.console.Json;
import io.primacy.election.spi.Registration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import tools.jackson.databind.node.ObjectNode;

/**
 * The HTTP endpoints of a witness: {@code /live}, and {@code /ready}, which succeeds while the
 * witness is in contact with a majority of the voters.
 */
public final class WitnessEndpoints {

  private final WitnessConfig config;

  public WitnessEndpoints(WitnessConfig config) {
    this.config = config;
  }

  /**
   * Opens the port, if the configuration has one.
   *
   * @param unavailableReason why the witness cannot vote now; empty if it can
   */
  public Registration open(Supplier<Optional<String>> unavailableReason) {
    String name = config.elections().node();
    return config
        .http()
        .<Registration>map(
            http -> EndpointServer.open(http, name, all(name, unavailableReason))::close)
        .orElse(() -> {});
  }

  static Map<String, Endpoint> all(String name, Supplier<Optional<String>> unavailableReason) {
    return Map.of(
        "live",
        processProbe(name, Optional::empty),
        "ready",
        processProbe(name, unavailableReason));
  }

  private static Endpoint processProbe(String name, Supplier<Optional<String>> failureReason) {
    return request -> {
      if (request.election().isPresent()) {
        return Endpoint.Response.problem(
            Endpoint.Response.BAD_REQUEST, "A witness is never a candidate. Omit the election.");
      }
      Optional<String> failure = failureReason.get();
      ObjectNode object = Json.object().put("node", name).put("yes", failure.isEmpty());
      failure.ifPresent(reason -> object.put("reason", reason));
      return Endpoint.Response.yesOrNo(failure.isEmpty(), object);
    };
  }
}
