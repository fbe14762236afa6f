package io.primacy.election.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.zookeeper.KeeperException.Code;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A callback that throws would leave its call without an answer. */
final class ZookeeperErrorsTest {

  @Test
  void aCodeOfANewerServerIsASystemError() {
    assertThat(ZookeeperErrors.code(-999)).isEqualTo(Code.SYSTEMERROR);
  }

  @ParameterizedTest
  @EnumSource(value = Code.class, mode = EnumSource.Mode.EXCLUDE, names = "OK")
  void everyErrorCodeHasAnException(Code code) {
    assertThat(ZookeeperErrors.exception(code, "/a").getPath()).isEqualTo("/a");
  }
}
