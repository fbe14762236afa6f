package io.primacy.election.spi.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;

class JdbcLoginTest {

  private static final Map<String, String> REFUSALS =
      Map.of("replica", JdbcLogin.NO_PRIMARY, "down", "08006", "password", "28P01");

  @Test
  void eachServerKeepsTheRestOfTheUrlAndTheOptions() {
    List<JdbcLogin> servers =
        login("jdbc:mysql://a:1,(host=b,port=2)/app?x=1,2").with("user", "clerk").servers();

    assertThat(servers)
        .extracting(JdbcLogin::url)
        .containsExactlyInAnyOrder(
            "jdbc:mysql://a:1/app?x=1,2", "jdbc:mysql://(host=b,port=2)/app?x=1,2");
    assertThat(servers).allMatch(server -> "clerk".equals(server.options().getProperty("user")));
    assertThat(login("jdbc:postgresql:app").servers()).isEmpty();
  }

  @Test
  void theFirstSuitableServerIsOpened() throws SQLException {
    assertThat(open(List.of("down", "replica", "one", "two"))).isEqualTo("one");
  }

  @Test
  void withoutASuitableServerTheMostTellingErrorIsThrown() {
    assertThatThrownBy(() -> open(List.of("replica", "password", "down"))).hasMessage("password");
    assertThatThrownBy(() -> open(List.of("replica", "down"))).hasMessage("down");
  }

  private static String open(List<String> servers) throws SQLException {
    return JdbcLogin.openFirst(
        servers.stream().map(JdbcLoginTest::login).toList(),
        server -> {
          if (REFUSALS.containsKey(server.url())) {
            throw new SQLException(server.url(), REFUSALS.get(server.url()));
          }
          return server.url();
        });
  }

  private static JdbcLogin login(String url) {
    return new JdbcLogin(url, new Properties());
  }
}
