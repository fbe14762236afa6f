package io.primacy.election.node.operate;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Interruptions;
import io.primacy.election.NodeView;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShardFilterTest {

  @ParameterizedTest
  @CsvSource({
    "true, 3, true, false",
    "true, 3, false, true",
    "true, 4, true, true",
    "false, 0, false, true"
  })
  void aRemovedShardsCandidateCountsOnlyWhileItsSessionIsOpen(
      boolean exists, long incarnation, boolean open, boolean isGone) {
    NodeView session =
        new NodeView(
            "n1",
            exists,
            1,
            incarnation,
            open,
            Duration.ZERO,
            OptionalLong.empty(),
            Optional.empty(),
            Optional.empty(),
            Map.of(),
            Interruptions.NONE);

    assertThat(ShardFilter.isGone(session, 3)).isEqualTo(isGone);
  }
}
