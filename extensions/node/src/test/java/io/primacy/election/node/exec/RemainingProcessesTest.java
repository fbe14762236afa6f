package io.primacy.election.node.exec;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.primacy.election.node.config.StopMode;
import io.primacy.election.node.exec.RemainingProcesses.Killing;
import io.primacy.testing.NeedsLinux;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What happens to the children of a script, without the watcher that kills them in the end. */
@Tag("slow")
@Timeout(300)
@NeedsLinux("/proc")
class RemainingProcessesTest {

  private static final Duration HOUR = Duration.ofHours(1);

  @TempDir private Path directory;
  private final ProcessGroup group = ProcessGroup.withoutCgroup();
  private Process main;

  @AfterEach
  void killAll() {
    group.killAndAwait(() -> {});
    group.remove();
  }

  @Test
  void aCrashKillsAllButTheReaderOfTheOutputEvenIfTheyIgnoreSigterm() throws Exception {
    RemainingProcesses remaining =
        start("exec > >(exec sleep 600); trap '' TERM; sleep 601 | sleep 602 &", 3);
    endMain(remaining);

    assertThat(remaining.killAllButOutput(/* crashed= */ true))
        .isEqualTo(new Killing(/* killedAny= */ true, /* sparedAny= */ true));

    await("only the reader is left").until(this::sleeps, Set.of("600")::equals);
  }

  @Test
  void theLastStageOfAJobThatHasEndedIsNotAborted() throws Exception {
    RemainingProcesses remaining = start("sleep 600 </dev/null | { cat; : >backup; } &", 1);
    endMain(remaining);
    remaining.snapshotBeforeStop(HOUR);

    remaining.terminate(/* mainShutDownCleanly= */ false, System.nanoTime() + HOUR.toNanos());

    assertThat(directory.resolve("backup")).exists();
  }

  @Test
  void aSleepDoesNotProlongAWait() throws Exception {
    RemainingProcesses remaining = start("sleep 600 &", 1);
    remaining.snapshotBeforeStop(HOUR);

    assertThat(assertTimeoutPreemptively(Duration.ofMinutes(1), () -> remaining.awaitExit(main, 0)))
        .isFalse();
  }

  /* A last stage that is signalled late could see the end of its input, and commit. */
  @Test
  void theLastStageOfAWaitingScriptIsSignalledFirst() throws Exception {
    RemainingProcesses remaining = start("", 0);
    List<Long> signalled = new ArrayList<>();
    long first = 5_000_000; // Linux has no process id that is so high.

    remaining.terminateScriptChildren(
        List.of(stage(first, signalled), stage(first + 1, signalled)), System.nanoTime());

    assertThat(signalled).containsExactly(first + 1, first);
  }

  private static ProcessHandle stage(long pid, List<Long> signalled) {
    InvocationHandler calls =
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "pid" -> pid;
              case "parent" -> Optional.empty();
              case "destroy" -> signalled.add(pid);
              default -> throw new UnsupportedOperationException(method.getName());
            };
    return (ProcessHandle)
        Proxy.newProxyInstance(null, new Class<?>[] {ProcessHandle.class}, calls);
  }

  /** Starts a script, which then waits for the end of its input, and waits for its sleeps. */
  private RemainingProcesses start(String script, int sleeps) throws IOException {
    ProcessBuilder builder = new ProcessBuilder("bash", "-c", script + " read");
    main =
        builder
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("console").toFile())
            .start();
    group.add(main.toHandle());
    await("the script has started").until(() -> sleeps().size() == sleeps);
    return new RemainingProcesses(
        group, main, StopMode.TOGETHER, new Sigterm(text -> {}), () -> {});
  }

  /** Records the outputs before and after the exit, as the watcher may. */
  private void endMain(RemainingProcesses remaining) throws Exception {
    remaining.recordOutputs();
    main.getOutputStream().close();
    main.waitFor();
    remaining.recordOutputs();
  }

  /** Returns the arguments of the running sleeps. */
  private Set<String> sleeps() {
    return group.members().stream()
        .filter(each -> StopRules.isSleep(ProcessFacts.of(each)))
        .flatMap(each -> each.info().arguments().map(List::of).orElse(List.of()).stream())
        .collect(Collectors.toSet());
  }
}
