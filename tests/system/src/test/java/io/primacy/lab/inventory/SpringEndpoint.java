package io.primacy.lab.inventory;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.JobRun;
import io.primacy.election.service.LifecycleState;
import io.primacy.election.service.LifecycleState.Phase;
import io.primacy.election.service.NodeStatus;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import tools.jackson.databind.ObjectMapper;

/**
 * The endpoint of the actuator. It needs nothing of Spring Boot to describe a node, and Spring Boot
 * is not on the class path here.
 */
final class SpringEndpoint {

  private static final String CLASSES = "extensions/spring-boot-starter/target/classes/";

  private SpringEndpoint() {}

  /** What a leader answers. */
  static String answer() throws IOException, ReflectiveOperationException {
    VirtualTime time = VirtualTime.seeded(1);
    LifecycleState active = new LifecycleState(Phase.ACTIVE, OptionalLong.of(1), Instant.EPOCH, "");
    HealthCheck.Status check = new HealthCheck.Status("disk", true, "", Instant.EPOCH);
    try (SimulatedStore store = SimulatedStore.in(time)) {
      Elections elections = store.elections("n1");
      Candidacy candidacy = Candidacy.plain().withAttributes(Map.of("rack", "r7"));
      elections.election("ledger").campaign(candidacy, Contender.withoutWork());
      time.advance(Duration.ofMinutes(1));
      NodeStatus node =
          new NodeStatus(elections, List.of("ledger"), election -> active, () -> List.of(check));
      String answer = new ObjectMapper().writeValueAsString(document(node));
      elections.closeAsync();
      time.advance(Duration.ofMinutes(1));
      return answer;
    }
  }

  private static Object document(NodeStatus node) throws IOException, ReflectiveOperationException {
    URL[] classes = {InventoryCheck.ROOT.resolve(CLASSES).toUri().toURL()};
    try (URLClassLoader loader =
        new URLClassLoader(classes, SpringEndpoint.class.getClassLoader())) {
      Function<String, List<?>> jobs = election -> List.of(job(loader));
      Method method =
          loader
              .loadClass("io.primacy.spring.internal.actuator.PrimacyEndpoint")
              .getDeclaredMethod("document", NodeStatus.class, Function.class);
      method.setAccessible(true);
      return method.invoke(null, node, jobs);
    }
  }

  /** A periodic job that has run. */
  private static Object job(ClassLoader loader) {
    JobRun run = new JobRun("n1", 1, 1, JobRun.Result.SUCCEEDED, 1, 0, 1);
    try {
      Constructor<?> status =
          loader
              .loadClass("io.primacy.spring.internal.jobs.JobStatus")
              .getDeclaredConstructor(String.class, Optional.class, long.class, long.class);
      status.setAccessible(true);
      return status.newInstance("report", Optional.of(run), 2L, 2L);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("The class of the jobs has changed", e);
    }
  }
}
