package io.primacy.guice;

import static io.primacy.guice.PrimacyBinder.newBinder;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.inject.Guice;
import com.google.inject.Module;
import com.google.inject.util.Modules;
import io.primacy.election.Contender;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import io.primacy.guice.PrimacyModuleTest.Recording;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which node leads if the preferred one, big, has other work than small. */
final class NodeWithoutWorkTest {

  enum Work {
    NONE,
    COMPONENT,
    MOCK,
    CONTENDER
  }

  private final VirtualTime time = VirtualTime.seeded(1);
  private final SimulatedStore store = SimulatedStore.in(time);

  @ParameterizedTest
  @CsvSource({
    "NONE, COMPONENT, small",
    "NONE, MOCK, small",
    "NONE, NONE, big",
    "NONE, CONTENDER, big",
    "CONTENDER, COMPONENT, big",
    "COMPONENT, COMPONENT, big"
  })
  void aNodeGivesWayOnlyIfItHasNothingAndAnotherHasComponents(
      Work ofBig, Work ofSmall, String leader) {
    PrimacyService big = start("big", 10, ofBig);
    assertThat(time.runUntil(() -> isActive(big), Duration.ofSeconds(30))).isTrue();

    PrimacyService small = start("small", 0, ofSmall);
    time.advance(Duration.ofMinutes(2)); // Longer than the hold-off of the failback.

    assertThat(isActive(big)).isEqualTo(leader.equals("big"));
    assertThat(isActive(small)).isEqualTo(leader.equals("small"));
  }

  private static boolean isActive(PrimacyService node) {
    return node.status().election("ledger").isActive();
  }

  private PrimacyService start(String node, int priority, Work work) {
    Map<String, String> settings =
        Map.of(
            "primacy.election.node",
            node,
            "primacy.elections[0].name",
            "ledger",
            "primacy.elections[0].priority",
            Integer.toString(priority),
            "primacy.elections[0].failback.hold-off",
            "30s");
    Module simulated =
        binder -> {
          binder.bind(ElectionProvider.class).toInstance(store);
          binder.bind(Environment.class).toInstance(store.machine(node));
        };
    PrimacyService service =
        Guice.createInjector(new PrimacyModule(settings), simulated, module(work))
            .getInstance(PrimacyService.class);
    service.start();
    return service;
  }

  private static Module module(Work work) {
    return switch (work) {
      case NONE -> Modules.EMPTY_MODULE;
      case COMPONENT -> component("journal");
      case MOCK -> component(null);
      case CONTENDER ->
          binder -> newBinder(binder).setContender("ledger").toInstance(Contender.withoutWork());
    };
  }

  private static Module component(String name) {
    return binder ->
        newBinder(binder).addComponent("ledger").toInstance(new Recording(name, new ArrayList<>()));
  }
}
