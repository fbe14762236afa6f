package io.primacy.election.node.config;

import io.primacy.election.service.internal.config.Section;
import io.primacy.election.spi.Setting;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * When a program counts as started: {@code primacy.exec.ready}. Exactly one of the first three
 * values is present.
 *
 * @param port a TCP port of this machine that accepts connections
 * @param http an address that answers with a status below 400
 * @param output a text in a line that the program prints
 * @param within how long the program may take to become ready
 */
public record ReadyConfig(
    Optional<Integer> port, Optional<URI> http, Optional<String> output, Duration within) {

  private static final Setting<Integer> PORT =
      Setting.integer("port", "a TCP port of this machine that accepts connections")
          .checked(port ->
              Section.require(port >= 1 && port <= 65_535, "write a number from 1 to 65535"))
          .optional();
  private static final Setting<URI> HTTP =
      Setting.of(
              "http",
              "an address that answers with a status below 400",
              "write an address, for example \"http://127.0.0.1:8080/health\"",
              ReadyConfig::httpAddress)
          .optional();
  private static final Setting<String> OUTPUT =
      Setting.text("output", "a text in a line that the program prints").optional().verbatim();
  private static final Setting<Duration> WITHIN =
      Setting.duration("within", "how long the program may take to become ready")
          .withDefault(Duration.ofMinutes(1));

  static Optional<ReadyConfig> read(Section section) {
    return section
        .read(List.of(PORT, HTTP, OUTPUT, WITHIN))
        .flatMap(settings -> {
          Optional<Integer> port = settings.find(PORT);
          Optional<URI> http = settings.find(HTTP);
          Optional<String> output = settings.find(OUTPUT);
          long given = Stream.of(port, http, output).filter(Optional::isPresent).count();
          if (given != 1) {
            section.problem(section.key() + ": write exactly one of port, http and output.");
            return Optional.empty();
          }
          return Optional.of(new ReadyConfig(port, http, output, settings.get(WITHIN)));
        });
  }

  private static URI httpAddress(String text) {
    try {
      URI address = new URI(text);
      String scheme = String.valueOf(address.getScheme());
      if (address.getHost() != null && Set.of("http", "https").contains(scheme)) {
        return address;
      }
    } catch (URISyntaxException _) {
      // Fall through: the setting's own error shows the expected format.
    }
    throw new IllegalArgumentException();
  }
}
