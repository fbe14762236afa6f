package io.primacy.election.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UrlPasswordsTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          postgres://app:pw@db1:5432/shop                    | postgres://app@db1:5432/shop
          postgres://app:p@s/s?w@db1/shop?ssl=true           | postgres://app@db1/shop?ssl=true
          postgres://app:123/4@db1/shop                      | postgres://app@db1/shop
          postgres://app@azure:pw@db1/shop?options=a@b       | postgres://app@azure@db1/shop?options=a@b
          jdbc:postgresql://db1/shop?password=pw             | jdbc:postgresql://db1/shop
          jdbc:postgresql://db1:1/shop?password=p@w&user=app | jdbc:postgresql://db1:1/shop?user=app
          jdbc:postgresql://db1/s?a=b&PASSWORD=p&sslpassword=q | jdbc:postgresql://db1/s?a=b
          jdbc:mysql://app:pw@db1,app:pw@db2/shop            | jdbc:mysql://app@db1,app@db2/shop
          jdbc:mysql://(host=db1,password=p:w)/shop          | jdbc:mysql://(host=db1)/shop
          jdbc:mysql://address=(host=db1)(password=pw)/shop  | jdbc:mysql://address=(host=db1)/shop
          jdbc:sqlserver://db1;password=pw;user=app          | jdbc:sqlserver://db1;user=app
          zookeeper://zk1:2181,zk2:2181?auth=app:pw          | zookeeper://zk1:2181,zk2:2181
          raft://a:7800?tls-keystore-password=p&tls-keystore=k | raft://a:7800?tls-keystore=k
          """)
  void onlyThePasswordsAreRemoved(String url, String rest) {
    assertThat(UrlPasswords.remove(url)).isEqualTo(rest);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "postgres://app@db1:5432/shop",
        "jdbc:postgresql://db1:5432,db2:5432/shop?user=app@azure",
        "jdbc:postgresql://[::1]:5432/shop?user=app@azure&passfile=/etc/pass",
        "kubernetes://shop?"
      })
  void aUrlWithoutAPasswordIsUnchanged(String url) {
    assertThat(UrlPasswords.remove(url)).isEqualTo(url);
  }
}
