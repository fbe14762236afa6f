package io.primacy.spring.internal.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.sun.net.httpserver.HttpServer;
import io.primacy.election.Elections;
import io.primacy.spring.PrimacyAutoConfiguration;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** An application in a pod, with an API server that only records the requests. */
class KubernetesTest {

  @TempDir Path directory;
  private final BlockingQueue<String> requests = new LinkedBlockingQueue<>();
  private HttpServer kubernetes;

  @BeforeEach
  void start() throws IOException {
    kubernetes = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    kubernetes.createContext(
        "/",
        exchange -> {
          requests.add(exchange.getRequestURI().getPath());
          exchange.sendResponseHeaders(503, -1);
          exchange.close();
        });
    kubernetes.start();
  }

  @AfterEach
  void stop() {
    kubernetes.stop(0);
  }

  /** Has the variable and the token of a pod; the kubeconfig leads to the server of this test. */
  private ApplicationContextRunner pod() throws IOException {
    Path config =
        Files.writeString(
            directory.resolve("config"),
            """
            current-context: test
            contexts: [{name: test, context: {cluster: test, namespace: shop}}]
            clusters: [{name: test, cluster: {server: "http://127.0.0.1:%d"}}]
            """
                .formatted(kubernetes.getAddress().getPort()));
    ByteArrayResource token = new ByteArrayResource("token".getBytes(StandardCharsets.UTF_8));
    return new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(PrimacyAutoConfiguration.class))
        .withInitializer(context ->
            context.addProtocolResolver(
                (file, others) -> file.equals(StoreChoice.TOKEN_FILE) ? token : null))
        .withPropertyValues(
            "spring.application.name=payments",
            "KUBERNETES_SERVICE_HOST=127.0.0.1",
            "primacy.election.kubernetes.kubeconfig=" + config);
  }

  @Test
  void withoutADataSourceTheElectionsAreInLeaseObjects() throws IOException {
    pod()
        .run(context -> {
          assertNull(context.getStartupFailure());
          String path = String.valueOf(requests.poll(1, TimeUnit.MINUTES));
          assertThat(path).contains("/namespaces/shop/leases");
        });
  }

  @Test
  void aPodWithADataSourceMustNameItsStore() throws IOException {
    ApplicationContextRunner both =
        pod()
            .withBean(
                DataSource.class,
                () -> new DriverManagerDataSource("jdbc:postgresql://127.0.0.1:1/payments"));

    both.run(context ->
        assertThat(context.getStartupFailure())
            .hasMessageContaining("Set primacy.election.provider to kubernetes ("));
    both.withPropertyValues("primacy.election.provider=postgres")
        .run(context ->
            assertEquals("postgres", context.getBean(Elections.class).config().provider().name()));
  }
}
