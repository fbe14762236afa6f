package io.primacy.election.tck;

import io.primacy.election.spi.Environment;
import java.time.Duration;
import org.junit.jupiter.api.Tag;

/**
 * The simulated store passes the whole kit in real time; {@link KitTest} does it in virtual time.
 */
@Tag("soak")
class SimulatedTckTest extends ElectionTck {

  @Override
  protected BackendHarness harness() {
    return new SimulatedHarness(Environment.system()) {
      /* These three are for a busy machine. */
      @Override
      public Duration lease() {
        return Duration.ofSeconds(4);
      }

      @Override
      public Duration quietly() {
        return Duration.ofSeconds(1);
      }

      @Override
      public Duration eventually() {
        return Duration.ofMinutes(1);
      }

      /* On a busy machine, the kit stretches a call timeout of a quarter lease up to five times. */
      @Override
      Duration holdTime() {
        return lease().multipliedBy(3).dividedBy(2);
      }

      @Override
      public int rulesAtOnce() {
        return 8;
      }
    };
  }
}
