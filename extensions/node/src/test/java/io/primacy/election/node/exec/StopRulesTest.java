package io.primacy.election.node.exec;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StopRulesTest {

  private static final Set<String> OUTPUT = Set.of("pipe:log");

  private final ProcessFacts service = process(2, "", "pipe:filter", true);
  private final ProcessFacts filter = process(3, "pipe:filter", "pipe:log", false);
  private final ProcessFacts logger = process(4, "pipe:log", "file", false);
  private final ProcessFacts upload = process(5, "", "pipe:log", false);
  private final List<ProcessFacts> all = List.of(service, filter, logger, upload);

  @Test
  void aServiceIsSignalledFirstAndTheOutputReaderIsSpared() {
    assertThat(new StopRules(List.of(service, filter, logger), all, OUTPUT).roundsInOrder(true))
        .isEqualTo(List.of(Set.of(2L), Set.of(5L), Set.of(3L)));
  }

  @Test
  void aDetachedHelperIsSparedWhileTheScriptStillRuns() {
    assertThat(new StopRules(all, all, OUTPUT).runningJob(Set.of(service.pid())))
        .containsExactlyInAnyOrder(service.pid(), filter.pid());
  }

  @Test
  void aChildWithoutAHandlerGetsTimeIfItsParentShutDown() {
    StopRules rules = new StopRules(List.of(upload), List.of(upload), OUTPUT);
    assertThat(rules.roundsInOrder(true).get(0)).isEmpty();
    assertThat(rules.roundsInOrder(false).get(0)).containsExactly(5L);
  }

  @Test
  void aFailoverWaitsOnlyForTheReaderOfTheOutput() {
    StopRules rules = new StopRules(List.of(), all, OUTPUT);
    assertThat(rules.killedAfterExit(true)).containsOnly(2L, 3L, 5L);
    assertThat(rules.killedAfterExit(false)).containsOnly(2L, 5L);
  }

  @Test
  void anAbortSparesTheReaderOfTheOutputAndGivesATrapsChildTime() {
    assertThat(new StopRules(List.of(service, filter, logger), all, OUTPUT).roundsTogether())
        .isEqualTo(List.of(Set.of(2L, 3L), Set.of(5L)));
  }

  @Test
  void anAbortIncludesAStageThatBeganAfterTheStop() {
    assertThat(new StopRules(List.of(service, logger), all, OUTPUT).runningJob(Set.of(2L, 4L)))
        .containsOnly(2L, 3L);
  }

  @ParameterizedTest
  @CsvSource({
    "tee, /log, true",
    "tee, pipe:saved-output, true",
    "tee, pipe:upload, false",
    "tee, /fifo, false",
    "tee, socket:1, false",
    "gzip, /log, false"
  })
  void anAbortSparesOnlyAFinalTee(String name, String target, boolean spared) {
    List<ProcessFacts> job =
        List.of(
            service,
            named(name, 3, 1, "pipe:filter", "pipe:log", target),
            logger,
            named("upload", 5, 1, "pipe:upload"),
            named("upload", 6, 1, "/fifo"));

    assertThat(new StopRules(job, job, OUTPUT).roundsTogether())
        .isEqualTo(List.of(spared ? Set.of(2L, 5L, 6L) : Set.of(2L, 3L, 5L, 6L), Set.of()));
  }

  /* The processes are listed in no particular order, so the last stage can come first. */
  @Test
  void anAbortIncludesTheChildrenAndReadersThatTheJobHasStartedDuringTheStop() {
    List<ProcessFacts> left =
        List.of(named("upload", 7, 1, "pipe:a"), named("export", 6, 2, "", "pipe:a"), service);

    assertThat(new StopRules(List.of(service), left, OUTPUT).roundsTogether())
        .isEqualTo(List.of(Set.of(2L, 6L, 7L), Set.of()));
  }

  @Test
  void aTeeIsAbortedIfItsReaderHasJustStartedOrEndedOrIfItsInputNeverEnds() {
    ProcessFacts tee = named("tee", 3, 1, "pipe:filter", "pipe:a");
    List<ProcessFacts> alone = List.of(tee);
    List<ProcessFacts> withReader = List.of(tee, named("upload", 6, 1, "pipe:a"));
    List<ProcessFacts> endless = List.of(named("tee", 3, 1, "", "/log"));

    assertThat(new StopRules(alone, withReader, OUTPUT).roundsTogether().get(0)).contains(3L);
    assertThat(new StopRules(withReader, alone, OUTPUT).roundsTogether().get(0)).contains(3L);
    assertThat(new StopRules(endless, endless, OUTPUT).roundsTogether().get(0)).contains(3L);
  }

  /* As in "echo password | service". */
  @Test
  void aServiceWhoseInputHasAlreadyEndedIsSignalledFirst() {
    List<ProcessFacts> job = List.of(process(2, "pipe:password", "pipe:log", true));

    assertThat(new StopRules(job, job, OUTPUT).roundsInOrder(true).get(0)).containsExactly(2L);
  }

  @Test
  void theWorkersOfAJobThatHasEndedAreSignalledFirst() {
    assertThat(new StopRules(List.of(), all, OUTPUT).roundsInOrder(false))
        .isEqualTo(List.of(Set.of(2L, 5L), Set.of(3L)));
  }

  @Test
  void onlyASleepThatPredatesTheStopAndHasLostItsParentIsAnOrphan() {
    ProcessFacts awaited = named("sleep", 6, 2, "");
    ProcessFacts detached = named("sleep", 7, 1, "");
    List<ProcessFacts> before =
        List.of(service, filter, upload, awaited, detached, named("sleep", 8, 3, ""));
    List<ProcessFacts> left =
        List.of(
            service, upload, awaited, detached, named("sleep", 8, 1, ""), named("sleep", 9, 1, ""));

    assertThat(new StopRules(before, left, OUTPUT).orphanedSleeps(List.of())).containsOnly(7L, 8L);
  }

  @ParameterizedTest
  @CsvSource({
    "/fifo, /fifo, true",
    "/fifo, /other, false",
    "/log, /log, false",
    "pipe:a, pipe:a, false"
  })
  void anOrphanedSleepIsSparedOnlyWhileItKeepsAPathOpenForAReader(
      String written, String read, boolean spared) {
    List<ProcessFacts> sleep = List.of(named("sleep", 7, 1, "", written));
    StopRules rules = new StopRules(sleep, sleep, Set.of("/log"));

    assertThat(rules.orphanedSleeps(List.of(named("server", 2, 1, read)))).hasSize(spared ? 0 : 1);
  }

  @ParameterizedTest
  @CsvSource({"tee, true", "upload, false"})
  void aTeeIsSparedOnlyIfTheTeeThatItFeedsIsSpared(String last, boolean spared) {
    List<ProcessFacts> job =
        List.of(
            service,
            named("tee", 3, 1, "pipe:filter", "/first", "pipe:a"),
            named("tee", 4, 1, "pipe:a", "/second", "pipe:b"),
            named(last, 5, 1, "pipe:b", "/third"));

    assertThat(new StopRules(job, job, OUTPUT).roundsTogether().get(0))
        .isEqualTo(spared ? Set.of(2L) : Set.of(2L, 3L, 4L, 5L));
  }

  @Test
  void readersComeBeforeWritersAndParentsBeforeChildren() {
    assertThat(
            SignalOrder.of(
                List.of(
                    named("export", 9, 1, "", "pipe:a"),
                    named("gzip", 2, 1, "pipe:a", "pipe:b"),
                    named("cat", 4, 3, "pipe:b"),
                    named("upload", 3, 1, "pipe:b"))))
        .containsExactly(3L, 4L, 2L, 9L);
  }

  @Test
  void aReaderComesFirstEvenIfTheWriterIsItsParent() {
    assertThat(
            SignalOrder.of(
                List.of(
                    named("upload", 3, 2, "pipe:b"),
                    named("export", 2, 1, "", "pipe:a"),
                    named("gzip", 4, 2, "pipe:a", "pipe:b"))))
        .containsExactly(3L, 4L, 2L);
  }

  @Test
  void aReaderOnAnotherDescriptorComesFirstToo() {
    ProcessFacts reader =
        new ProcessFacts(2, 1, "upload", Optional.empty(), OUTPUT, Set.of("/fifo"), OUTPUT, false);

    assertThat(SignalOrder.of(List.of(named("export", 3, 1, "", "/fifo"), reader)))
        .containsExactly(2L, 3L);
  }

  @Test
  void processesThatReadFromEachOtherAreAllSignalled() {
    assertThat(
            SignalOrder.of(
                List.of(
                    named("a", 2, 1, "pipe:a", "pipe:b"), named("b", 3, 2, "pipe:b", "pipe:a"))))
        .containsExactlyInAnyOrder(2L, 3L);
  }

  private static ProcessFacts named(
      String name, long pid, long parent, String input, String... written) {
    return new ProcessFacts(
        pid,
        parent,
        name,
        Optional.of(input).filter(target -> !target.isEmpty()),
        Set.of(written),
        Set.of(input),
        Set.of(written),
        false);
  }

  private static ProcessFacts process(long pid, String input, String output, boolean handles) {
    return new ProcessFacts(
        pid,
        1,
        "program",
        Optional.of(input).filter(name -> !name.isEmpty()),
        Set.of(output),
        Set.of(input),
        Set.of(output),
        handles);
  }
}
