package io.primacy.election.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.List;
import org.apache.zookeeper.client.ConnectStringParser;
import org.apache.zookeeper.client.HostProvider;
import org.apache.zookeeper.client.StaticHostProvider;
import org.junit.jupiter.api.Test;

final class ServerOrderTest {

  private static final String THREE = "127.0.0.1:1,127.0.0.1:2,127.0.0.1:3";
  private static final int SHUFFLES = 20;

  private final ServerOrder order = new ServerOrder();

  @Test
  void aNewSessionBeginsWhereTheLastOneEndedAndThenTriesAllOthers() {
    InetSocketAddress last = order.first(client(THREE, 0));
    for (int seed = 1; seed < SHUFFLES; seed++) {
      HostProvider client = client(THREE, seed);

      List<InetSocketAddress> round =
          List.of(order.first(client), order.next(client), order.next(client));

      assertThat(round).startsWith(last).doesNotHaveDuplicates();
      last = round.get(2);
    }
  }

  @Test
  void aServerThatStaysSilentIsPreferredOnlyOnce() {
    for (int seed = 0; seed < SHUFFLES; seed++) {
      order.next(client(THREE, 0));
      order.first(client(THREE, 0));

      assertThat(order.first(client(THREE, seed))).isEqualTo(client(THREE, seed).next(0));
    }
  }

  @Test
  void aServerThatHasLeftTheEnsembleIsNotTried() {
    order.first(client("127.0.0.1:4", 0));

    assertThat(order.first(client(THREE, 0)).getPort()).isBetween(1, 3);
  }

  @Test
  void aRefusedServerIsTriedLast() {
    for (int seed = 0; seed < SHUFFLES; seed++) {
      InetSocketAddress refused = order.next(client(THREE, 0));
      order.avoid(refused);
      HostProvider client = client(THREE, seed);

      assertThat(List.of(order.first(client), order.next(client), order.next(client)))
          .endsWith(refused)
          .doesNotHaveDuplicates();
    }
  }

  private static HostProvider client(String connect, long seed) {
    return new StaticHostProvider(new ConnectStringParser(connect).getServerAddresses(), seed);
  }
}
