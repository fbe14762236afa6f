package io.primacy.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.condition.DisabledIf;

/**
 * Skips the test of a mutant if the {@link Seeds} are shifted, because only some seeds catch it.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@DisabledIf(
    value = "io.primacy.testing.Seeds#areShifted",
    disabledReason = "the test of a mutant needs its own seeds")
public @interface NeedsItsSeeds {}
