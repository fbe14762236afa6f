package io.primacy.election.tck.internal.rules;

import io.primacy.election.spi.Capability;
import io.primacy.election.tck.BackendHarness;
import io.primacy.election.tck.Fault;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Marks a method as the test of one rule in {@code docs/vendors/spec.md}. The method name is the
 * title of the rule.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Test
@Timeout(value = 5, unit = TimeUnit.MINUTES)
public @interface Rule {

  /** The timeout in minutes of a rule that repeats its scenario for each server or fault. */
  int MINUTES_FOR_TURNS = 30;

  /** The id of the rule, for example {@code WRITE-1}. */
  String value();

  /** The faults that the harness must support. */
  Fault[] needs() default {};

  /**
   * Whether the harness must implement {@link BackendHarness#faultsOfEachServer}. This is not a
   * {@link Fault}, because existing harnesses may declare all faults, including future ones.
   */
  boolean needsEachServer() default false;

  /**
   * Whether no other rule may run at the same time, because the test counts threads or is large.
   */
  boolean alone() default false;

  /**
   * Whether the test checks a long-lasting fault that the kit injects at the start of the run. The
   * test waits until the fault has lasted long enough, while other rules run.
   */
  boolean late() default false;

  /** The capabilities that the provider must declare. */
  Capability[] claims() default {};
}
