package io.primacy.election.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.mysql.MysqlServer;
import io.primacy.mysql.NeedsMysql;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The URL of an application works for commands as it is. */
@Tag("service")
@Timeout(300)
@NeedsMysql
class ApplicationUrlTest {

  @Test
  void aMysqlUrlWorksWithItsDefaultTls() throws Exception {
    // MySQL generates a certificate by default, whereas MariaDB before 11.4 has no TLS.
    String[] options =
        MysqlServer.isMysql()
            ? new String[] {"--tls-version=TLSv1.2,TLSv1.3", "--auto-generate-certs=ON"}
            : new String[0];
    try (MysqlServer server = MysqlServer.start(options);
        Connection connection = DriverManager.getConnection(server.administratorUrl());
        Statement sql = connection.createStatement()) {
      sql.execute("CREATE USER shop IDENTIFIED BY 'Lantern77'");
      sql.execute("GRANT ALL ON app.* TO shop");
      for (String form :
          List.of(
              "jdbc:mysql://127.0.0.1:%d/app?user=shop&password=Lantern77&serverTimezone=UTC",
              "jdbc:mariadb://127.0.0.1:%d/app?user=shop&password=Lantern77",
              "jdbc:mysql://(host=127.0.0.1,port=%d,user=shop,password=Lantern77)/app",
              "mysql://shop:Lantern77@127.0.0.1:%d/app?useSSL=false")) {
        assertThat(Commands.run("status", "--url", form.formatted(server.port())).err())
            .as(form)
            .contains("answers, but contains no elections");
      }
      String strict =
          "mysql://shop:Lantern77@127.0.0.1:%d/app?sslMode=VERIFY_IDENTITY"
              .formatted(server.port());
      assertThat(Commands.run("status", "--wait=1", "--url", strict).code()).isEqualTo(69);
    }
  }

  @Tag("soak")
  @ParameterizedTest
  @ValueSource(strings = {"jdbc:postgresql://%s,%s/app", "jdbc:mysql://%s,%s/app", "raft://%s,%s"})
  void aFailedConnectionNamesTheServersAndTheProxy(String form) throws Exception {
    // The proxy never answers, and nothing connects to the servers behind it.
    try (ServerSocket proxy = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      Process status =
          Commands.process(
                  "-DsocksProxyHost=127.0.0.1",
                  "-DsocksProxyPort=" + proxy.getLocalPort(),
                  "-DsocksNonProxyHosts=")
              .arguments(
                  "status",
                  "--wait=1",
                  "--url",
                  form.formatted(
                      "127.0.0.2:" + proxy.getLocalPort(), "127.0.0.3:" + proxy.getLocalPort()))
              .toProcessBuilder()
              .start();
      assertThat(Commands.answerOf(status).err())
          .contains("127.0.0.2:", "127.0.0.3:", "SOCKS proxy 127.0.0.1:" + proxy.getLocalPort());
    }
  }
}
