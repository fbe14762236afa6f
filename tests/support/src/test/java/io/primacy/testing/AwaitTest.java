package io.primacy.testing;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Test;

class AwaitTest {

  @Test
  void theConditionRunsOnTheCallingThread() {
    List<Thread> threads = new ArrayList<>();
    await().until(() -> threads.add(Thread.currentThread()) && threads.size() == 3);
    assertThat(threads).containsOnly(Thread.currentThread());
  }

  @Test
  void aTimeoutNamesWhatWasExpected() {
    assertThatThrownBy(() -> await("n2 leads").atMost(Duration.ofMillis(20)).until(() -> false))
        .isInstanceOf(ConditionTimeoutException.class)
        .hasMessageContaining("n2 leads");
  }

  @Test
  void anExceptionOfTheConditionEndsTheWait() {
    assertThatThrownBy(() -> await().until(() -> Integer.parseInt("x") > 0))
        .isInstanceOf(NumberFormatException.class);
  }

  @Test
  @SuppressWarnings("ReferenceEquality") // The very same handler must return.
  void theHandlerOfUncaughtExceptionsIsNotReplaced() {
    Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
    assertThat(
            await().until(() -> Thread.getDefaultUncaughtExceptionHandler() == before, is -> true))
        .isTrue();
  }
}
