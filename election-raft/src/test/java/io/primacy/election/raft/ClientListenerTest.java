package io.primacy.election.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.tck.wire.FreePorts;
import io.primacy.testing.ThreadShortage;
import java.net.InetAddress;
import org.junit.jupiter.api.Test;

final class ClientListenerTest {

  /* If the port stayed bound, the next attempt would assume that clients are being accepted. */
  @Test
  void thePortIsReleasedIfTheAcceptThreadCannotStart() {
    int port = FreePorts.one();
    try (ThreadShortage shortage = new ThreadShortage();
        ClientListener listener = new ClientListener(port, "test", null, null)) {
      shortage.begin();

      assertThatThrownBy(() -> listener.listenAt(InetAddress.getLoopbackAddress()))
          .isInstanceOf(OutOfMemoryError.class);

      assertThat(FreePorts.isFree(port)).isTrue();
    }
  }
}
