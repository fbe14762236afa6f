package io.primacy.mysql;

import io.primacy.testing.Platform;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Skips a class that shares a {@link MysqlServer} among its tests, if this platform has no such
 * server. A test that starts its own server is skipped without this annotation.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@ExtendWith(NeedsMysql.Condition.class)
public @interface NeedsMysql {

  /** Evaluates the annotation. */
  final class Condition implements ExecutionCondition {

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
      return MysqlServer.missing()
          .map(need -> ConditionEvaluationResult.disabled(Platform.reason(need)))
          .orElse(ConditionEvaluationResult.enabled("this platform has a server"));
    }
  }
}
