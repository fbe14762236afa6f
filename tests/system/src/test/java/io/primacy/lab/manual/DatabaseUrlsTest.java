package io.primacy.lab.manual;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.postgres.PostgresServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The URLs that the manual and the examples give to applications follow a failover. */
class DatabaseUrlsTest {

  private static final String OPTIONS =
      "targetServerType=primary&loadBalanceHosts=true&hostRecheckSeconds=86400";

  /* The store's own setting is exempt, because the store connects to each server separately. */
  private static final Pattern SEVERAL_SERVERS =
      Pattern.compile("(?<!postgres\\.url = \")jdbc:postgresql://[^/\\s]*,[^\\s\"`]*");

  /* Primacy sets the timeouts for the URLs in its own settings and commands. */
  private static final Pattern OF_A_POOL =
      Pattern.compile("(?<!url = \"|--url |PRIMACY_URL=|`)jdbc:\\w+://[^\\s\"`]*");

  @Test
  void everyUrlWithSeveralServersHasTheOptions() throws IOException {
    assertThat(urls(SEVERAL_SERVERS))
        .isNotEmpty()
        .allSatisfy(url -> assertThat(url).contains(OPTIONS));
  }

  @Test
  void everyPoolHasASocketTimeout() throws IOException {
    assertThat(urls(OF_A_POOL))
        .isNotEmpty()
        .allSatisfy(url -> assertThat(url).contains("socketTimeout="));
  }

  @Test
  void everyMysqlPoolHasOneAddressAndATimeoutInMilliseconds() throws IOException {
    assertThat(urls(OF_A_POOL))
        .filteredOn(url -> !isPostgres(url))
        .isNotEmpty()
        .allSatisfy(
            url -> assertThat(url).doesNotContain(",").containsPattern("socketTimeout=\\d{5}"));
  }

  @Test
  void everyPoolWithSeveralServersSoonGivesUpOnALostOne() throws IOException {
    assertThat(sources())
        .filteredOn(text -> urls(OF_A_POOL, text).anyMatch(url -> url.contains(",")))
        .isNotEmpty()
        .allSatisfy(text ->
            assertThat(text)
                .contains(OPTIONS + "&connectTimeout=3&")
                .containsPattern("(?i)hikari.validation-?timeout\\D+1000\\b")
                .containsPattern("(?i)hikari.initialization-?fail-?timeout"));
  }

  @Test
  @Tag("service")
  void everyPostgresPoolUsesAPrimaryAndRefusesAStandby() throws IOException {
    try (PostgresServer primary = PostgresServer.start();
        PostgresServer standby = primary.standby()) {
      assertThat(urls(OF_A_POOL))
          .filteredOn(DatabaseUrlsTest::isPostgres)
          .isNotEmpty()
          .allSatisfy(url -> {
            execute(withOptionsOf(url, primary), "select 1");
            assertThatThrownBy(() -> execute(withOptionsOf(url, standby), "select 1"))
                .hasMessageContaining("targetServerType");
          });
    }
  }

  /* The test server has no TLS. Its user comes last, so that it replaces the printed one. */
  private static String withOptionsOf(String printed, PostgresServer server) {
    String options = printed.substring(printed.indexOf('?')).replaceAll("&ssl\\w+=[^&]*", "");
    return server.url().replace("?", options + "&");
  }

  private static boolean isPostgres(String url) {
    return url.startsWith("jdbc:postgresql:");
  }

  private static List<String> urls(Pattern kind) throws IOException {
    return sources().stream().flatMap(text -> urls(kind, text)).toList();
  }

  private static Stream<String> urls(Pattern kind, String text) {
    return kind.matcher(text).results().map(MatchResult::group);
  }

  private static List<String> sources() throws IOException {
    List<String> texts = new ArrayList<>();
    for (String place : List.of("README.md", "docs", "examples")) {
      try (Stream<Path> files = Files.walk(Path.of("../..", place))) {
        for (Path file : files.filter(DatabaseUrlsTest::isSource).toList()) {
          texts.add(Files.readString(file));
        }
      }
    }
    return texts;
  }

  @Test
  @Tag("service")
  void theOptionsFollowAPromotionWhileTheFirstServerIsCutOff() throws SQLException {
    try (PostgresServer first = PostgresServer.start();
        PostgresServer second = first.standby()) {
      String both = second.url().replace("//", "//127.0.0.1:" + first.port() + ",") + "&" + OPTIONS;
      String cutOff =
          both
              + "&connectTimeout=2&socketFactory="
              + Partition.class.getName()
              + "&socketFactoryArg="
              + first.port();
      execute(both, "create table before_promotion ()");
      first.crash();
      // Now the driver remembers that neither server is a primary.
      assertThatThrownBy(() -> execute(both, "select 1")).isInstanceOf(SQLException.class);

      // By another name, so that the driver learns nothing from this connection.
      execute(second.url().replace("127.0.0.1", "localhost"), "select pg_promote()");

      await("the driver finds the new primary")
          .ignoreExceptionsInstanceOf(SQLException.class)
          .untilAsserted(() -> execute(cutOff, "create table entry ()"));
      for (int i = 0; i < 20; i++) {
        execute(cutOff, "insert into entry default values");
      }
    }
  }

  private static boolean isSource(Path file) {
    return file.toString().matches("(?!.*\\btarget\\b).*\\.(md|yaml|conf|properties|java)");
  }

  private static void execute(String url, String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  /** A network in which one port never answers, and the others are 50 ms away. */
  public static final class Partition extends SocketFactory {
    private final int lostPort;

    public Partition(String lostPort) {
      this.lostPort = Integer.parseInt(lostPort);
    }

    @Override
    public Socket createSocket() {
      return new Socket() {
        @Override
        public void connect(SocketAddress server, int timeoutMillis) throws IOException {
          if (((InetSocketAddress) server).getPort() == lostPort || timeoutMillis < 50) {
            LockSupport.parkNanos(Duration.ofMillis(timeoutMillis).toNanos());
            throw new SocketTimeoutException("Connect timed out");
          }
          super.connect(server, timeoutMillis);
        }
      };
    }

    @Override
    public Socket createSocket(String host, int port) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(InetAddress host, int port) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) {
      throw new UnsupportedOperationException();
    }
  }
}
