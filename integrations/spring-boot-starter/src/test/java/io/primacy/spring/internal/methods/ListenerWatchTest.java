package io.primacy.spring.internal.methods;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.spring.internal.methods.LeadershipStage.Source;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ListenerWatchTest {

  enum Blocker {
    NONE,
    SAME,
    CHANGING
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      textBlock =
          """
          one future,             WAITING,       SAME,     OTHER,     60,  2100
          awaitTermination,       TIMED_WAITING, SAME,     OTHER,     60,  2100
          join,                   WAITING,       NONE,     OTHER,     60,  2100
          a monitor,              BLOCKED,       NONE,     OTHER,     60,  2100
          another election,       WAITING,       SAME,     FINISHING, 60,  2100
          little time,            WAITING,       SAME,     OTHER,      1,   300
          sleep,                  TIMED_WAITING, NONE,     OTHER,     60, 30100
          a timer,                WAITING,       SAME,     TIMER,     60, 30100
          a message,              WAITING,       SAME,     MESSAGE,   10,  5100
          many futures,           WAITING,       CHANGING, OTHER,     60,    -1
          a query,                RUNNABLE,      NONE,     OTHER,     60,    -1
          a query beside a timer, RUNNABLE,      NONE,     TIMER,     60,    -1
          """)
  void aListenerCountsAsStuckAfterADelayThatDependsOnHowItWaits(
      String name, Thread.State state, Blocker kind, Source source, long seconds, long expected) {
    ListenerWatch watch = new ListenerWatch("Granted", Duration.ofSeconds(seconds));

    long stuckAt =
        LongStream.iterate(0, millis -> millis < seconds * 1000, millis -> millis + 100)
            .filter(millis -> watch.isStuck(source, state, next(kind), Duration.ofMillis(millis)))
            .findFirst()
            .orElse(-1);

    assertThat(stuckAt).as(name).isEqualTo(expected);
  }

  private static Object next(Blocker kind) {
    return switch (kind) {
      case NONE -> null;
      case SAME -> kind;
      case CHANGING -> new Object();
    };
  }
}
