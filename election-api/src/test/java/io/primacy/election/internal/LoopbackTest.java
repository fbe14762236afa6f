package io.primacy.election.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LoopbackTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "localhost                 | true",
        "LOCALHOST:1, 127.0.0.2:2  | true",
        "[::1]                     | true",
        "[::1]:1                   | true",
        "localhost,db2             | false",
        "localhost.example.com     | false",
        "127.0.0.1.example.com:1   | false",
        "localhost:secret@db       | false",
        "192.0.2.1                 | false",
        "''                        | false"
      })
  void eachServerMustBeLocalhostOrALoopbackAddress(String servers, boolean expected) {
    assertEquals(expected, Loopback.isUrl("jdbc:mysql://" + servers + "/app?proxy=//localhost/"));
  }
}
