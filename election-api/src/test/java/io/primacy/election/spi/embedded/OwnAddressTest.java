package io.primacy.election.spi.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A simulated machine with the addresses 10.0.0.1, which leads to the others, and 10.0.9.1. */
final class OwnAddressTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # own name        | other name | bind     | previous | listening | advertised
          10.0.0.1          | 10.0.0.2   |          |          | 10.0.0.1  | 10.0.0.1
          127.0.1.1         | 10.0.0.2   |          |          | 10.0.0.1  | 10.0.0.1
          127.0.1.1         | 10.0.0.2   | own      |          | 10.0.0.1  | 10.0.0.1
          127.0.1.1         | 10.0.0.2   | 0.0.0.0  |          | 0.0.0.0   | 10.0.0.1
          127.0.1.1         | 10.0.0.2   | 10.0.9.1 |          | 10.0.9.1  | 10.0.9.1
          127.0.1.1         | 127.0.1.1  |          |          | 127.0.1.1 | 127.0.1.1
          127.0.1.1         | ''         |          | 10.0.0.1 | 10.0.0.1  | 10.0.0.1
          10.5.5.5          | 10.0.0.2   | 0.0.0.0  |          | 0.0.0.0   | 10.5.5.5
          ''                | 10.0.0.2   |          | 10.0.0.1 | 10.0.0.1  | 10.0.0.1
          10.0.9.1          | 10.0.0.2   |          | 10.0.0.1 | 10.0.9.1  | 10.0.9.1
          10.0.0.7 10.0.0.1 | 10.0.0.2   |          |          | 10.0.0.1  | 10.0.0.1
          10.0.9.1 10.0.0.1 | 10.0.0.2   |          | 10.0.0.1 | 10.0.0.1  | 10.0.0.1
          """)
  void aVoterChoosesAddressesThatTheOthersCanReach(
      String own, String other, String bind, String previous, String listening, String advertised)
      throws Exception {
    assertThat(find(own, other, bind, previous))
        .isEqualTo(new OwnAddress(ip(listening), ip(advertised)));
  }

  @Test
  void aVoterWaitsUntilItsNameResolvesToItsMachine() {
    assertThatThrownBy(() -> find("", "10.0.0.2", null, null))
        .hasMessageContaining("own has no address");
    assertThatThrownBy(() -> find("10.0.0.7", "10.0.0.2", null, "10.0.0.1"))
        .hasMessageContainingAll("10.0.0.7, which is not an address of this machine", "replaced");
  }

  private static OwnAddress find(String own, String other, String bind, String previous)
      throws UnknownHostException {
    VoterAddress self = new VoterAddress("n1", "own", 7800);
    return OwnAddress.find(
        self,
        List.of(self, new VoterAddress("n2", "other", 7800)),
        Optional.ofNullable(bind),
        Optional.ofNullable(previous).map(at -> new OwnAddress(ip(at), ip(at))),
        new Machine(Map.of("own", own, "other", other)));
  }

  private static InetAddress ip(String literal) {
    return new InetSocketAddress(literal, 0).getAddress();
  }

  private record Machine(Map<String, String> names) implements OwnAddress.Network {
    @Override
    public List<InetAddress> resolve(String host) {
      return Arrays.stream(names.getOrDefault(host, host).split(" "))
          .filter(each -> !each.isEmpty())
          .map(OwnAddressTest::ip)
          .toList();
    }

    @Override
    public Optional<InetAddress> sourceFor(InetAddress destination) {
      return Optional.of(ip("10.0.0.1"));
    }

    @Override
    public boolean isLocal(InetAddress address) {
      return address.getHostAddress().endsWith(".1");
    }
  }
}
