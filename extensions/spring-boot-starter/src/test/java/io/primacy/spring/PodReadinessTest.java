package io.primacy.spring;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Elections;
import io.primacy.kubernetes.KubernetesProcesses;
import io.primacy.kubernetes.KubernetesServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.StandardEnvironment;

/** Runs applications with the variables of the example manifest, on a real API server. */
@Tag("soak")
@EnabledIf(
    value = "io.primacy.kubernetes.KubernetesServer#isInstalled",
    disabledReason = KubernetesServer.MISSING)
final class PodReadinessTest {

  @TempDir Path directory;

  @Configuration
  @EnableAutoConfiguration(
      excludeName = {
        "org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration",
        "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration"
      })
  static class WithDatabase {}

  @Test
  void onlyARefusedPodIsNotReadyAndADatabaseDoesNotChangeTheStore() throws Exception {
    try (KubernetesProcesses kubernetes = KubernetesProcesses.started(directory)) {
      KubernetesServer server = kubernetes.server();
      Files.writeString(directory.resolve("pod.yaml"), server.kubeconfig(server.address()));
      try (Instance leader = podIn("default").onceLeading();
          Instance standby = podIn("default");
          Instance refused = podIn("without-rights")) {
        assertThat(standby.context().getBeansOfType(DataSource.class)).hasSize(1);
        assertThat(standby.bean(Elections.class).config().provider().name())
            .isEqualTo("kubernetes");

        await("the refusal").until(() -> readiness(refused).equals("DOWN"));
        assertThat(readiness(leader)).isEqualTo("UP");
        assertThat(readiness(standby)).isEqualTo("UP");

        kubernetes.stop();
        try (Instance late = podIn("default")) {
          await("the end of the lease").until(() -> !leader.leads());
          assertThat(readiness(leader)).isEqualTo("UP");
          assertThat(readiness(standby)).isEqualTo("UP");
          assertThat(readiness(late)).isEqualTo("UP");
        }
      }
    }
  }

  private Instance podIn(String namespace) throws IOException {
    Map<String, Object> variables = new HashMap<>(Manifest.variables());
    StandardEnvironment environment =
        new StandardEnvironment() {
          @Override
          public Map<String, Object> getSystemEnvironment() {
            return variables;
          }
        };
    SpringApplicationBuilder application =
        new SpringApplicationBuilder(WithDatabase.class)
            .web(WebApplicationType.NONE)
            .environment(environment)
            .properties(
                "spring.application.name=payments",
                "spring.data.jpa.repositories.enabled=false",
                // A real pod finds these by itself.
                "spring.main.cloud-platform=kubernetes",
                "primacy.election.kubernetes.kubeconfig=" + directory.resolve("pod.yaml"),
                "primacy.election.kubernetes.namespace=" + namespace);
    return new Instance(application.run(), "");
  }

  private static String readiness(Instance pod) throws ReflectiveOperationException {
    Object health = pod.health("readiness");
    return health.getClass().getMethod("getStatus").invoke(health).toString();
  }
}
