package io.primacy.election.service.health.internal;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.NamedCheck;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.Settings;
import io.primacy.mysql.MysqlServer;
import io.primacy.mysql.NeedsMysql;
import io.primacy.postgres.PostgresServer;
import io.primacy.testing.JavaCommand;
import io.primacy.testing.NeedsLinux;
import io.primacy.testing.Processes;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The checks that take a host name, with the system's resolver, while the first of two name servers
 * is silent.
 */
@Tag("soak")
@NeedsMysql
@NeedsLinux(value = "network and mount namespaces", root = true)
class DeadNameServerTest {

  private static final String ISOLATE =
      """
      set -e
      ip link set lo up
      printf 'nameserver 127.0.0.%s\\n' 1 2 >"$0/resolv.conf"
      echo "127.0.0.1 localhost $(uname -n)" >"$0/hosts"
      mount --bind "$0/resolv.conf" /etc/resolv.conf
      mount --bind "$0/hosts" /etc/hosts
      exec "$@"
      """;

  @Test
  void everyCheckPasses(@TempDir Path directory) throws Exception {
    Path log = directory.resolve("log");
    Process process =
        Processes.start(
            JavaCommand.of(DeadNameServerTest.class)
                .wrappedIn("unshare", "--net", "--mount", "sh", "-c", ISOLATE, directory.toString())
                .toList(),
            log);
    try {
      assertThat(process.onExit()).succeedsWithin(Duration.ofMinutes(10));
      assertThat(process.exitValue()).as(Files.readString(log)).isZero();
    } finally {
      process.destroy();
    }
  }

  public static void main(String[] args) throws Exception {
    HttpServer web =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 80), 0);
    web.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    web.start();
    try (DatagramSocket silent =
            new DatagramSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), 53));
        DatagramSocket names = new DatagramSocket(new InetSocketAddress("127.0.0.2", 53));
        PostgresServer database = PostgresServer.start();
        MysqlServer mysql = MysqlServer.start();
        TimeServer clock = new TimeServer(TimeServer.Manner.wrongBy(Duration.ZERO))) {
      new Thread(() -> answerWithLoopback(names)).start();
      List<NamedCheck> checks = new ArrayList<>();
      add(checks, TcpCheck.TYPE, "address", "127.0.0.1:80");
      add(checks, HttpCheck.TYPE, "url", "http://127.0.0.1/");
      add(checks, JdbcCheck.TYPE, "url", database.url());
      add(checks, JdbcCheck.TYPE, "url", mysql.url());
      add(checks, JdbcCheck.TYPE, "url", mysql.mysqlUrl());
      add(checks, NtpCheck.TYPE, "server", clock.address());
      try (HealthMonitor monitor = new HealthMonitor(checks, Environment.system(), new Heard())) {
        monitor.start();
        await()
            .atMost(Duration.ofMinutes(5))
            .untilAsserted(
                () -> assertThat(monitor.checks()).allMatch(HealthCheck.Status::healthy));
      }
      silent.setSoTimeout(1);
      silent.receive(new DatagramPacket(new byte[512], 512)); // Throws if it was never asked.
    } finally {
      web.stop(0);
    }
  }

  /* Each check has a host name of its own, so that none fills the cache for another. */
  private static void add(
      List<NamedCheck> checks, CheckConfig.Type type, String key, String value) {
    for (Schedule schedule :
        List.of(type.schedule(), type.schedule().withEvery(Duration.ofSeconds(40)))) {
      String name = type.name() + "-" + checks.size();
      Settings settings =
          Settings.check(
              "",
              type.settings(),
              Map.of(key, value.replace("127.0.0.1", name + ".test")),
              (wrong, why) -> {
                throw new AssertionError(why);
              });
      checks.add(new NamedCheck(name, Set.of(), schedule, type.maker().apply(settings)));
    }
  }

  /* RFC 1035: the response is the query with other flags, and with one record if it asks for type A. */
  private static void answerWithLoopback(DatagramSocket socket) {
    try {
      while (true) {
        DatagramPacket packet = new DatagramPacket(new byte[512], 512);
        socket.receive(packet);
        ByteBuffer message = ByteBuffer.wrap(packet.getData()).position(packet.getLength());
        message.putShort(2, (short) 0x8580);
        if (message.getShort(packet.getLength() - 4) == 1) {
          message.putShort(6, (short) 1);
          message
              .putShort((short) 0xc00c)
              .putShort((short) 1)
              .putShort((short) 1); // Name, type, class.
          message.putInt(30).putShort((short) 4).put(new byte[] {127, 0, 0, 1});
        }
        packet.setLength(message.position());
        socket.send(packet);
      }
    } catch (IOException closed) {
      // The test is over.
    }
  }
}
