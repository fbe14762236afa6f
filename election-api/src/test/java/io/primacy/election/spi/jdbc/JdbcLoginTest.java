package io.primacy.election.spi.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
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
  void withoutASuitableServerTheMostTellingErrorIsChosen() {
    assertThat(mostInformative("replica", "password", "down")).hasMessage("password");
    assertThat(mostInformative("replica", "down")).hasMessage("down");
  }

  private static Exception mostInformative(String... servers) {
    return JdbcLogin.mostInformative(
        Stream.of(servers).map(server -> new SQLException(server, REFUSALS.get(server))).toList());
  }

  private static JdbcLogin login(String url) {
    return new JdbcLogin(url, new Properties());
  }
}
