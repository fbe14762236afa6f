package io.primacy.spring;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Actor;
import io.primacy.election.Elections;
import io.primacy.election.Leadership;
import io.primacy.election.Operations;
import io.primacy.election.StoreMove;
import io.primacy.postgres.PostgresServer;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;

/** Two instances take the three steps of the manual, into the application's own database. */
@Tag("service")
final class MovingApplicationTest {

  @AutoClose private final PostgresServer oldStore = PostgresServer.start();
  @AutoClose private final PostgresServer database = PostgresServer.start();

  private final List<Instance> started = new ArrayList<>();

  @Configuration
  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  static class Application {}

  @AfterEach
  void stop() {
    started.forEach(Instance::stop);
  }

  @Test
  void theLeaderStaysAndTokensKeepRising() throws Exception {
    String[] old = {"primacy.election.postgres.url=" + oldStore.url()};
    String[] both = {
      "primacy.election.move-from.provider=postgres",
      "primacy.election.move-from.postgres.url=" + oldStore.url()
    };
    Instance first = start("n1", old);
    long before = first.awaitLeadership().token().value();

    Instance second = start("n2", both);
    assertThat(second.leads()).isFalse();
    first.stop();
    Leadership leadership = second.awaitLeadership();
    long during = leadership.token().value();
    first = start("n1", both);

    Operations operations = first.bean(Elections.class).operations();
    await("both are ready").until(() -> state(operations).readyNodes().size() == 2);
    operations.move(new Actor("test", "a move"), false, moved -> {}).toCompletableFuture().get();
    assertThat(state(operations).phase()).isEqualTo(StoreMove.Phase.MOVED);
    assertThat(leadership.isHeld()).isTrue();
    assertThat(second.awaitLeadership().token().value()).isEqualTo(during);

    first.stop();
    first = start("n1");
    assertThat(first.leads()).isFalse();
    second.stop();
    oldStore.crash();
    long after = first.awaitLeadership().token().value();
    assertThat(List.of(before, during, after)).isSorted().doesNotHaveDuplicates();
  }

  private static StoreMove state(Operations operations) {
    return operations.pendingMove().toCompletableFuture().join().orElseThrow();
  }

  private Instance start(String node, String... store) {
    Instance instance =
        new Instance(
            new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .properties(
                    "spring.application.name=payments",
                    "primacy.election.node=" + node,
                    "primacy.election.timing.lease=1m")
                .properties(store)
                .initializers((GenericApplicationContext empty) ->
                    empty.registerBean(DataSource.class, database::dataSource))
                .run(),
            node);
    started.add(instance);
    return instance;
  }
}
