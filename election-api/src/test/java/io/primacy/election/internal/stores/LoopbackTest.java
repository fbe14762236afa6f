package io.primacy.election.internal.stores;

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
        "(host=localhost,port=1),address=(port=2)(host=127.0.0.1) | true",
        "(host=localhost),(host=db2,user=localhost) | false",
        "(port=1)                  | false",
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
