package io.primacy.guice;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.inject.Guice;
import jakarta.inject.Inject;
import org.junit.jupiter.api.Test;

/** The Guice that this module brings can read the class files of today's Java. */
final class BindingErrorsTest {

  record Journal(Runnable unbound) {
    @Inject
    Journal {}
  }

  @Test
  void anErrorNamesTheLineThatNeedsTheBinding() {
    assertThatThrownBy(() -> Guice.createInjector().getInstance(Journal.class))
        .message()
        .containsPattern("<init>\\(BindingErrorsTest.java:\\d+\\)");
  }
}
