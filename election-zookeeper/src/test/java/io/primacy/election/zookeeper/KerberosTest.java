package io.primacy.election.zookeeper;

import static io.primacy.election.zookeeper.SeparateNode.GRANTED;
import static io.primacy.election.zookeeper.SeparateNode.JOINED;
import static io.primacy.election.zookeeper.SeparateNode.REVOKED;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.tck.internal.wire.TcpProxy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("soak")
final class KerberosTest {

  private static final Duration TICKET = Duration.ofSeconds(20);

  @TempDir Path directory;

  @Test
  void twoNodesSurviveExpiredTicketsAndAnOutageOfTheKdc() throws Exception {
    try (TestRealm realm = new TestRealm(directory, TICKET);
        TestEnsemble server =
            TestEnsemble.withOptions(
                realm.login("Server", "zookeeper/" + TestRealm.HOST),
                TestEnsemble.oneMember(),
                "authProvider.sasl=org.apache.zookeeper.server.auth.SASLAuthenticationProvider",
                "kerberos.removeHostFromPrincipal=true");
        TcpProxy link = new TcpProxy(server.clientPorts().get(0));
        SeparateNode n1 = joined(start("n1", realm, link));
        SeparateNode n2 = joined(start("n2", realm, link))) {
      n1.awaitLog(GRANTED);

      outlastTickets();
      long ofN1 = realm.tickets("pay/n1");
      long ofN2 = realm.tickets("pay/n2");
      link.reset();
      await("new tickets")
          .until(() -> realm.tickets("pay/n1") > ofN1 && realm.tickets("pay/n2") > ofN2);

      realm.stopKdc();
      outlastTickets();
      assertThat(n1.log()).doesNotContain(REVOKED);
      assertThat(n2.log()).doesNotContain(GRANTED);

      n1.kill();
      n2.awaitLog(GRANTED);

      try (SeparateNode replacement = start("n3", realm, link)) {
        replacement.awaitLog("the SASL login has failed. Check the Kerberos ticket");
        assertThat(replacement.log()).doesNotContain("acl = open");

        realm.startKdc();
        replacement.awaitLog(JOINED);
        assertThat(n2.log()).doesNotContain(REVOKED);
        n2.kill();
        replacement.awaitLog(GRANTED);
      }
    }
  }

  private SeparateNode start(String name, TestRealm realm, TcpProxy link) throws IOException {
    List<String> login = realm.login("Client", "pay/" + name);
    String server = link.connect().replace("127.0.0.1", TestRealm.HOST);
    // With a second address, each session also goes through the check of its server.
    String connect = "connect=" + server + "," + link.connect();
    return SeparateNode.start(directory, name, login, connect, "acl=creator");
  }

  private static SeparateNode joined(SeparateNode node) {
    node.awaitLog(JOINED);
    return node;
  }

  private static void outlastTickets() throws InterruptedException {
    Thread.sleep(TICKET.plusSeconds(2).toMillis());
  }
}
