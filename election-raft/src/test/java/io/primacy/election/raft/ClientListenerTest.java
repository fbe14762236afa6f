package io.primacy.election.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.testing.ThreadShortage;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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

  @Test
  void aRefusedAddressIsNotRemembered() throws IOException {
    try (ClientListener listener = new ClientListener(0, "test", null, null)) {
      List<Wire.Memory> clients = new ArrayList<>();
      for (int i = 0; i < 1000; i++) {
        clients.add(listener.registerClient(InetAddress.getByName("127.0.0." + (1 + i % 2))));
      }

      assertThatThrownBy(() -> listener.registerClient(InetAddress.getByName("127.0.0.3")))
          .hasMessageContaining("there are 1000 clients");
      clients.forEach(Wire.Memory::releaseAll);

      assertThat(listener).extracting("usage").isEqualTo(Map.of());
    }
  }
}
