package io.primacy.election.tck;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.tck.sim.MovingProvider;
import io.primacy.election.tck.sim.MovingProvider.Situation;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import io.primacy.testing.Seeds;
import io.primacy.testing.ShiftInFailures;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.junit.platform.testkit.engine.Events;

/** The two stores of a move follow the specification of one store, in every phase. */
@ExtendWith(ShiftInFailures.class)
class MovingStoreTest {

  @TempDir Path reports;

  @Test
  @Tag("slow")
  void theKitPassesWhileRecordsMove() {
    requireAllRules(Situation.UNDER_WAY);
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "UNDER_WAY")
  @Tag("soak")
  void theKitPassesInTheOtherPhases(Situation situation) {
    requireAllRules(situation);
  }

  private void requireAllRules(Situation situation) {
    Kit.situation = situation;

    Events tests =
        EngineTestKit.engine("junit-jupiter")
            .configurationParameter("tck.rules", "*")
            .configurationParameter("tck.reports", reports.toString())
            .selectors(selectClass(Kit.class))
            .execute()
            .testEvents();

    assertThat(tests.failed().list()).isEmpty();
    assertThat(tests.succeeded().count()).isEqualTo(TckRun.rules().size());
  }

  static class Kit extends ElectionTck {
    static Situation situation = Situation.UNDER_WAY;

    @Override
    protected BackendHarness harness() {
      return new SimulatedHarness(VirtualTime.seeded(Seeds.shifted(1))) {
        private final ElectionProvider moving =
            new MovingProvider((SimulatedStore) super.provider(), situation);

        @Override
        public ElectionProvider provider() {
          return moving;
        }
      };
    }
  }
}
