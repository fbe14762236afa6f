package io.primacy.testing;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.opentest4j.TestAbortedException;

/** Makes a test that fails with shifted {@link Seeds} print the command that repeats it. */
public final class ShiftInFailures
    implements TestExecutionExceptionHandler, LifecycleMethodExecutionExceptionHandler {

  @Override
  public void handleTestExecutionException(ExtensionContext test, Throwable failure)
      throws Throwable {
    throw explained(test, failure);
  }

  @Override
  public void handleBeforeEachMethodExecutionException(ExtensionContext test, Throwable failure)
      throws Throwable {
    throw explained(test, failure);
  }

  @Override
  public void handleAfterEachMethodExecutionException(ExtensionContext test, Throwable failure)
      throws Throwable {
    throw explained(test, failure);
  }

  private static Throwable explained(ExtensionContext test, Throwable failure) {
    if (!Seeds.areShifted() || failure instanceof TestAbortedException) {
      return failure;
    }
    // The options come first, because the summary of a run shows only the start of a message.
    return new AssertionError(
        "with %1$s: %2$s%nrepeat: ./mvnw test -am -pl %3$s -Dtest='%4$s#%5$s' %1$s"
            .formatted(
                options(),
                failure.getMessage() == null ? failure : failure.getMessage().strip(),
                module(),
                test.getRequiredTestClass().getName().replaceFirst(".*\\.", ""),
                test.getRequiredTestMethod().getName()),
        failure);
  }

  private static String options() {
    StringBuilder options = new StringBuilder(Seeds.option());
    for (String name : List.of("simulation.first", "simulation.seeds", "seeds")) {
      if (System.getProperty(name) != null) {
        options.append(" -D").append(name).append('=').append(System.getProperty(name));
      }
    }
    return options.toString();
  }

  /* Maven runs a test in the directory of its module. */
  private static Path module() {
    Path module = Path.of("").toAbsolutePath();
    for (Path root = module.getParent(); root != null; root = root.getParent()) {
      if (Files.exists(root.resolve("mvnw"))) {
        return root.relativize(module);
      }
    }
    return module;
  }
}
