package io.primacy.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Skips a test on other operating systems, and says why. */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@ExtendWith(NeedsLinux.Condition.class)
public @interface NeedsLinux {

  /** What the test uses that only Linux has, for example "prlimit". */
  String value();

  /** Whether it must also run as root. */
  boolean root() default false;

  /** Evaluates the annotation. */
  final class Condition implements ExecutionCondition {

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
      return context
          .getElement()
          .map(test -> test.getAnnotation(NeedsLinux.class))
          .filter(need -> !Platform.isLinux() || (need.root() && !Platform.isRoot()))
          .map(need -> (need.root() ? "root on Linux (" : "Linux (") + need.value() + ")")
          .map(need -> ConditionEvaluationResult.disabled(Platform.reason(need)))
          .orElse(ConditionEvaluationResult.enabled("this platform can run it"));
    }
  }
}
