package io.primacy.election.tck.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A power loss of a server that has already ended has no process to signal. */
class PowerLossTest {

  @Test
  void closingItsConnectionsDoesNotKillTheCaller() throws Exception {
    PowerLoss loss = PowerLoss.afterEnd(List.of());

    assertThat(loss.closeConnections()).isSameAs(loss);
  }
}
