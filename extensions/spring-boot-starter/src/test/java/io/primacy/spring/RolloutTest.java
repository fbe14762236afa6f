package io.primacy.spring;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.kubernetes.KubernetesProcesses;
import io.primacy.kubernetes.KubernetesServer;
import io.primacy.testing.JavaCommand;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * What {@code kubectl rollout restart} does to the Deployment in
 * examples/kubernetes/payments-without-database.yaml, with a process for each pod.
 */
@Tag("service")
@EnabledIf(
    value = "io.primacy.kubernetes.KubernetesServer#isInstalled",
    disabledReason = KubernetesServer.MISSING)
final class RolloutTest {

  private static final int GRACE_SECONDS = 60; // As in the example.
  private static final int EXIT_AFTER_SIGTERM = 143;
  private static final long LEASE_MILLIS = 10_000;
  private static final String PAYS = "pays at ";

  @TempDir Path directory;
  private final List<Pod> pods = new ArrayList<>();

  /** The application. */
  @Configuration
  @EnableAutoConfiguration
  @EnableScheduling
  static class Payments {

    public static void main(String[] arguments) {
      SpringApplication.run(Payments.class, arguments);
    }

    @Scheduled(fixedDelay = 10)
    @LeaderOnly
    public void pay() {
      System.out.println(PAYS + System.currentTimeMillis());
    }
  }

  /** A pod with one process. */
  private record Pod(Process process, Path log) {

    String text() {
      try {
        return Files.readString(log);
      } catch (IOException e) {
        throw new AssertionError(e);
      }
    }

    List<Long> payments() {
      return text()
          .lines()
          .filter(line -> line.matches(PAYS + "\\d{13}"))
          .map(line -> Long.valueOf(line.substring(PAYS.length())))
          .toList();
    }
  }

  @AfterEach
  void end() {
    pods.forEach(pod -> pod.process.destroyForcibly());
  }

  @Test
  void theLeaderHandsOverBeforeItsPodEnds() throws Exception {
    try (KubernetesProcesses kubernetes = new KubernetesProcesses(directory)) {
      kubernetes.start();
      KubernetesServer server = kubernetes.server();
      Files.writeString(directory.resolve("pod.yaml"), server.kubeconfig(server.address()));
      start();
      await("a payment").until(() -> !pods.get(0).payments().isEmpty());
      start();

      // With maxSurge: 1 and maxUnavailable: 0, each old pod ends after a new one is ready. In the
      // worst case, both lead when they end.
      List<Long> gaps = new ArrayList<>();
      for (int i = 0; i < 2; i++) {
        start();
        gaps.add(terminate(leading()));
      }

      System.out.println("Milliseconds without a leader during a rollout: " + gaps);
      assertThat(gaps).allMatch(gap -> gap < LEASE_MILLIS * 8 / 10);
      // At most three pods ran at once, so the fourth one leaves no record of its own.
      await("a name").until(() -> pods.get(3).text().contains("This process is node"));
      String paths =
          server.shell("kubectl get leases -o 'jsonpath={..annotations.primacy\\.io/path}'");
      assertThat(paths).contains("/sessions/payments-2");
      assertThat(paths).doesNotContain("/sessions/payments-4");
    }
  }

  /* Until its readiness probe succeeds. */
  private void start() throws Exception {
    Path log = directory.resolve("pod-" + pods.size() + ".log");
    List<String> command =
        JavaCommand.of(Payments.class)
            .options("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
            .classPath(classPath())
            .arguments("--spring.application.name=payments")
            .toList();
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().putAll(Manifest.variables());
    // Spring Boot detects this in a real pod, and then offers the readiness state.
    builder.environment().put("SPRING_MAIN_CLOUDPLATFORM", "kubernetes");
    builder.environment().put("KUBECONFIG", directory.resolve("pod.yaml").toString());
    Pod pod = new Pod(builder.redirectOutput(log.toFile()).start(), log);
    pods.add(pod);
    await("the application is ready").until(() -> pod.text().contains("Started "));
  }

  /* Without the object mapper of another test, and without a web server. */
  private static String classPath() {
    return Stream.of(
            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"))
                .split(File.pathSeparator))
        .filter(entry -> !entry.matches(".*(hibernate|spring-data|spring-web|servlet-api).*"))
        .collect(Collectors.joining(File.pathSeparator));
  }

  /* Returns the time from the last payment of the pod to the first one of another. */
  private long terminate(Pod pod) throws Exception {
    pod.process.destroy(); // SIGTERM
    assertTrue(pod.process.waitFor(GRACE_SECONDS, TimeUnit.SECONDS), pod::text);
    assertEquals(EXIT_AFTER_SIGTERM, pod.process.exitValue(), pod::text);
    List<Long> all = pod.payments();
    long last = all.getLast();
    assertTrue(
        pods.stream()
            .filter(other -> !other.equals(pod))
            .flatMap(other -> other.payments().stream())
            .noneMatch(at -> at >= all.get(0) && at <= last),
        "Two pods have paid at the same time");
    await("a payment of another pod").until(() -> firstAfter(last).isPresent());
    return firstAfter(last).orElseThrow() - last;
  }

  private Optional<Long> firstAfter(long time) {
    return pods.stream()
        .flatMap(pod -> pod.payments().stream())
        .filter(at -> at > time)
        .min(Long::compare);
  }

  private Pod leading() {
    return pods.stream()
        .filter(pod -> pod.process.isAlive() && !pod.payments().isEmpty())
        .findFirst()
        .orElseThrow();
  }
}
