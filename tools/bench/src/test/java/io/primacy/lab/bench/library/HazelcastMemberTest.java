package io.primacy.lab.bench.library;

import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.spi.properties.ClusterProperty;
import com.hazelcast.spi.properties.HazelcastProperties;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class HazelcastMemberTest {

  private static final List<String> VOTERS =
      List.of("127.0.0.1:7001", "127.0.0.1:7002", "127.0.0.1:7003");

  private final Config config = HazelcastMember.config(VOTERS, 1, Duration.ofSeconds(2));

  @Test
  void aMemberTalksOnlyToTheOthersOnLoopback() {
    HazelcastProperties properties = new HazelcastProperties(config);
    assertThat(properties.getBoolean(ClusterProperty.PHONE_HOME_ENABLED)).isFalse();
    assertThat(properties.getBoolean(ClusterProperty.SOCKET_SERVER_BIND_ANY)).isFalse();
    assertThat(properties.getBoolean(ClusterProperty.SOCKET_CLIENT_BIND_ANY)).isFalse();
    assertThat(config.getNetworkConfig().getInterfaces().getInterfaces())
        .containsExactly("127.0.0.1");
    JoinConfig join = config.getNetworkConfig().getJoin();
    assertThat(join.getMulticastConfig().isEnabled()).isFalse();
    assertThat(join.getAutoDetectionConfig().isEnabled()).isFalse();
    assertThat(join.getTcpIpConfig().getMembers()).isEqualTo(VOTERS);
  }

  /** Without CP members, Hazelcast would run the lock in its faster, unsafe mode. */
  @Test
  void theLockHasThreeVotersAndTheSameSession() {
    assertThat(config.getCPSubsystemConfig().getCPMemberCount()).isEqualTo(3);
    assertThat(config.getCPSubsystemConfig().getSessionTimeToLiveSeconds()).isEqualTo(2);
  }
}
