package io.primacy.repository;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The application can block the common pool and the carriers of virtual threads, so the library
 * must use neither.
 */
@Tag("slow")
class CommonPoolTest {

  /* The JDK's methods that use it, unless they are given an executor. */
  private static final Pattern METHODS =
      Pattern.compile(
          ".*Async|parallel.*|delayedExecutor|defaultExecutor|commonPool|fork|onExit|ofVirtual|.*VirtualThread.*");

  private static final ArchRule RULE =
      noClasses()
          .should()
          .accessTargetWhere(describe("it uses the common pool", CommonPoolTest::usesIt));

  private static boolean usesIt(JavaAccess<?> access) {
    return access.getTarget() instanceof CodeUnitAccessTarget method
        && method.getOwner().getName().startsWith("java.")
        && METHODS.matcher(method.getName()).matches()
        && method.getRawParameterTypes().stream()
            .noneMatch(type -> type.isEquivalentTo(Executor.class));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "election-api",
        "election-atomix",
        "extensions/jdbc",
        "extensions/kubernetes",
        "extensions/mysql",
        "extensions/node",
        "extensions/postgres",
        "election-raft",
        "extensions/service",
        "election-zookeeper",
        "extensions/fence-jdbc",
        "extensions/guice",
        "extensions/spring-boot-starter"
      })
  void noCallUsesTheCommonPool(String module) {
    RULE.check(new ClassFileImporter().importPath(Path.of("../..", module, "target", "classes")));
  }

  @Test
  void theRuleFindsEachKindOfCall() {
    var result = RULE.evaluate(new ClassFileImporter().importClasses(Offender.class));

    assertThat(result.getFailureReport().getDetails()).hasSize(8);
  }

  static final class Offender {
    List<?> calls(HttpClient client, HttpRequest request, List<Process> processes) {
      return List.of(
          client.sendAsync(request, BodyHandlers.discarding()),
          CompletableFuture.runAsync(() -> {}),
          CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS),
          processes.parallelStream().map(Process::onExit),
          Thread.ofVirtual(),
          Thread.startVirtualThread(() -> {}),
          ForkJoinPool.commonPool());
    }
  }
}
