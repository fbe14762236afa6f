package io.primacy.election.service;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.HeldLock;
import io.primacy.election.Leadership;
import io.primacy.election.SessionView;
import io.primacy.election.Timing;
import io.primacy.election.service.LifecycleSettings.WhenStuck;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.Capability;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.EmbeddedBackend;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.Setting;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.testing.LogCapture;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a voter leaves its session to its next process. The lease outlasts each test. */
@Tag("slow")
class EndedRunTest {

  private static final Timing TIMING =
      new Timing(
          Timing.LONGEST_LEASE,
          Duration.ofMillis(200),
          Duration.ofSeconds(2),
          0.01,
          Duration.ofMillis(100),
          Duration.ofMillis(10),
          Duration.ofSeconds(2));

  @TempDir Path directory;
  @AutoClose private final SimulatedStore store = SimulatedStore.in(Environment.system());
  @AutoClose private final LogCapture log = LogCapture.of(Level.INFO, "io.primacy.election");
  private final List<Elections> nodes = new ArrayList<>();
  private final CompletableFuture<Boolean> mayStop = new CompletableFuture<>();
  private volatile boolean haveOthersStopped;

  @AfterEach
  void closeNodes() {
    mayStop.complete(true);
    nodes.forEach(Elections::close);
  }

  @Test
  void aVoterThatClosesItsSessionWritesNothing() {
    leader().close();

    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void aVoterWhoseWorkHasStoppedLeadsAtItsNextStart() throws Exception {
    Elections last = open(config());
    ElectionService service = active(last, activation -> {});
    try (HeldLock lock = lock(last)) {
      lock.pin().orElseThrow().close();
    }

    withoutMajority(service::close);

    assertThat(file()).hasContent("n1 " + last.runId());
    leader();
  }

  @Test
  void aVoterWhoseLeaseHasExpiredLeadsAtItsNextStart() {
    Elections last = open(config());
    campaign(last);
    awaitSession(last);

    withoutMajority(() -> {
      expireLease(last);
      await().during(Duration.ofMillis(500)).until(() -> !Files.exists(file()));
      last.close();
    });

    assertThat(file()).exists();
    leader();
  }

  @Test
  void aStartWithoutAMajorityKeepsTheNote() {
    Elections last = leader();

    withoutMajority(() -> {
      last.close();
      try (Elections alone = open(config())) {
        campaign(alone);
      }
    });

    assertThat(file()).hasContent("n1 " + last.runId());
  }

  @Test
  void aStuckComponentPreventsTheNote() {
    Elections last = open(config());
    ElectionService service = active(last, activation -> mayStop.join());
    withoutMajority(() -> {
      service.close();
      endLingering(last);
    });

    assertNoNote();
  }

  @Test
  void aContenderThatOutlastsTheDrainLimitPreventsTheNote() {
    Elections last = open(config());
    CompletableFuture<Boolean> started = new CompletableFuture<>();
    last.election("ledger")
        .campaign(
            Candidacy.plain(),
            new Contender() {
              @Override
              public void granted(Leadership leadership) {
                started.complete(true);
              }

              @Override
              public void revoked(Leadership leadership, EndReason reason) {
                mayStop.join();
              }
            });
    await().until(started::isDone);
    withoutMajority(() -> {
      last.close();
      endLingering(last);
    });

    assertNoNote();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLockInUsePreventsTheNoteEvenAfterTheLease(boolean onlyPinned) throws Exception {
    Elections last = open(config());
    HeldLock lock = lock(last);
    if (onlyPinned) {
      assertThat(lock.pin()).isPresent();
      lock.close();
      lock.close(); // Must not count for the pin.
    }

    withoutMajority(() -> {
      expireLease(last);
      last.close();
    });

    assertNoNote();
  }

  @Test
  void aCopiedNoteDoesNotCloseALaterSession() {
    withoutMajority(leader()::close);
    Leadership later = leader().election("ledger").leadership().orElseThrow();

    Elections copy = open(config());
    campaign(copy);

    await().during(Duration.ofSeconds(1)).until(later::isHeld);
    assertThat(copy.session().state()).isNotEqualTo(SessionView.State.OPEN);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "n1", "../n1 1f", "\0\0\0"})
  void aDamagedNoteIsReportedAndIgnored(String content) throws IOException {
    Files.writeString(file(), content);

    leader().close();

    assertThat(log.messages()).anyMatch(line -> line.contains("Ignoring " + file()));
  }

  @Test
  void aDirectoryThatCannotBeWrittenIsReported() throws IOException {
    Elections last = leader();
    Files.delete(directory);

    withoutMajority(last::close);

    assertThat(log.messages()).anyMatch(line -> line.contains("Cannot write " + file()));
  }

  @Test
  void aNodeThatMovesAwayUsesTheDirectoryOfTheOldStore() {
    withoutMajority(leader()::close);
    try (SimulatedStore next = SimulatedStore.in(Environment.system())) {
      Elections moving = open(config().provider(next).moveFrom(new Voters()));
      campaign(moving);
      awaitSession(moving);

      withoutMajority(moving::close);

      assertThat(file()).hasContent("n1 " + moving.runId());
    }
  }

  private Path file() {
    return directory.resolve("ended-run");
  }

  private void assertNoNote() {
    assertThat(file()).doesNotExist();
    assertThat(log.messages()).anyMatch(line -> line.contains("leaves its session open"));
  }

  private void withoutMajority(Runnable action) {
    store.stop();
    haveOthersStopped = true;
    action.run();
    haveOthersStopped = false;
    store.start();
  }

  /** A closed node keeps its session for work that is still running, until the lease expires. */
  private void endLingering(Elections closed) {
    expireLease(closed);
    await().until(() -> log.contains("leaves its session open"));
  }

  private void expireLease(Elections node) {
    store.loseLeadershipNow("n1");
    await().until(() -> node.session().state() != SessionView.State.OPEN);
  }

  private ElectionsConfig.Builder config() {
    return ElectionsConfig.builder().node("n1").provider(new Voters()).timing(TIMING);
  }

  private Elections open(ElectionsConfig.Builder config) {
    Elections node = Elections.open(config.build(), store.machine("n1"));
    nodes.add(node);
    return node;
  }

  private Elections leader() {
    Elections node = open(config());
    campaign(node);
    await("n1 leads").until(() -> node.election("ledger").leadership().isPresent());
    return node;
  }

  private static void campaign(Elections node) {
    node.election("ledger").campaign(Candidacy.plain());
  }

  private static void awaitSession(Elections node) {
    await().until(() -> node.session().state() == SessionView.State.OPEN);
  }

  private static HeldLock lock(Elections node) throws InterruptedException {
    return node.locks("coins").tryLock(Set.of("a"), "test", Duration.ofMinutes(1)).orElseThrow();
  }

  private static ElectionService active(Elections node, FakeComponent.Act stop) {
    ElectionService service =
        ElectionService.builder(node)
            .candidate("ledger", Candidacy.plain())
            .components(
                "ledger", new FakeComponent("journal", new CopyOnWriteArrayList<>()).stops(stop))
            .lifecycle(
                new LifecycleSettings(
                    Duration.ofMinutes(1), Duration.ofSeconds(1), WhenStuck.REPORT))
            .build();
    service.start();
    await().until(() -> service.status().election("ledger").isActive());
    return service;
  }

  /** Makes each node of the simulated store a voter with the test's directory. */
  private final class Voters implements ElectionProvider {
    @Override
    public String name() {
      return "voters";
    }

    @Override
    public List<Setting<?>> settings() {
      return store.settings();
    }

    @Override
    public Set<Capability> capabilities() {
      return store.capabilities();
    }

    @Override
    public ElectionBackend open(BackendContext context) {
      ElectionBackend backend = store.open(context);
      return (ElectionBackend)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {EmbeddedBackend.class},
              (proxy, method, arguments) ->
                  switch (method.getName()) {
                    case "isVoter" -> true;
                    case "voterDirectory" -> Optional.of(directory);
                    case "haveTooManyStopped" ->
                        CompletableFuture.completedFuture(haveOthersStopped);
                    default -> method.invoke(backend, arguments);
                  });
    }
  }
}
