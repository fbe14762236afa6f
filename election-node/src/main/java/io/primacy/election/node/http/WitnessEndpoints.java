package io.primacy.election.node.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.primacy.election.node.config.NodeConfig.WitnessConfig;
import io.primacy.election.node.console.Json;
import io.primacy.election.spi.Registration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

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
   * @param whyUnavailable why the witness cannot vote now; empty if it can
   */
  public Registration open(Supplier<Optional<String>> whyUnavailable) {
    String name = config.elections().node();
    return config
        .http()
        .<Registration>map(
            http -> EndpointServer.open(http, name, all(name, whyUnavailable))::close)
        .orElse(() -> {});
  }

  static Map<String, Endpoint> all(String name, Supplier<Optional<String>> whyUnavailable) {
    return Map.of(
        "live", ofTheProcess(name, Optional::empty), "ready", ofTheProcess(name, whyUnavailable));
  }

  private static Endpoint ofTheProcess(String name, Supplier<Optional<String>> whyNot) {
    return request -> {
      if (request.election().isPresent()) {
        return Endpoint.Response.problem(
            Endpoint.Response.BAD_REQUEST, "A witness is never a candidate. Omit the election.");
      }
      Optional<String> no = whyNot.get();
      ObjectNode object = Json.object().put("node", name).put("yes", no.isEmpty());
      no.ifPresent(why -> object.put("reason", why));
      return Endpoint.Response.yesOrNo(no.isEmpty(), object);
    };
  }
}
