package io.primacy.election.internal.admin;

import io.primacy.election.VoterGroup;
import io.primacy.election.VoterStatus;
import io.primacy.election.VoterStatus.State;
import io.primacy.election.internal.text.VoterTexts;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.TimeSource;
import io.primacy.election.spi.embedded.VoterSettings;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Polls a store for the state of its voters, and logs when a voter is lost or returns. The store
 * keeps working while it has a majority, so nothing else would report the loss before the next
 * failure.
 */
public final class VoterMonitor {

  private static final Logger LOG = System.getLogger("io.primacy.election.Voters");

  private static final Duration REMIND_AFTER = Duration.ofHours(1);

  private final Supplier<CompletionStage<List<VoterGroup>>> voterQuery;
  private final EventLoop loop;
  private final TimeSource time;
  private final Duration interval;
  private final AtomicBoolean started = new AtomicBoolean();
  private volatile List<VoterGroup> confirmed = List.of();

  // The next three fields are confined to the loop.
  private Set<String> missingAtLastCheck = Set.of();
  private Set<String> loggedAsMissing = Set.of();
  private long loggedAt;

  /**
   * Creates a monitor that is idle until {@link #startOnce} is called.
   *
   * @param voterQuery asks the store for its voters; must complete or fail within a timeout
   * @param loop runs the checks until it is closed
   */
  public VoterMonitor(
      Supplier<CompletionStage<List<VoterGroup>>> voterQuery,
      EventLoop loop,
      TimeSource time,
      Duration lease) {
    this.voterQuery = voterQuery;
    this.loop = loop;
    this.time = time;
    this.interval = VoterSettings.within(lease, Duration.ofSeconds(2), Duration.ofSeconds(10));
  }

  public void startOnce() {
    if (!started.getAndSet(true)) {
      loop.execute(this::check);
    }
  }

  /**
   * Returns the last confirmed state of the voters. The list is empty before the first check, and
   * while the query fails.
   */
  public List<VoterGroup> latest() {
    return confirmed;
  }

  private void check() {
    CompletableFuture.completedFuture(voterQuery)
        .thenCompose(Supplier::get)
        .whenComplete((groups, failure) ->
            loop.execute(() -> {
              if (failure == null) {
                onCheckResult(groups.stream().filter(VoterGroup::inUse).toList());
              } else {
                // DEBUG suffices, because reads and writes fail too, and their callers log
                // why.
                LOG.log(Level.DEBUG, "Cannot ask for the voters", failure);
                onCheckResult(List.of());
              }
            }));
  }

  /*
   * Reports a loss only if two successive checks show it, because a single slow response or an
   * election among the voters is harmless.
   */
  private void onCheckResult(List<VoterGroup> groups) {
    Set<String> missing = missingVoters(groups);
    boolean isConfirmed = missing.isEmpty() || !Collections.disjoint(missing, missingAtLastCheck);
    boolean isChanging =
        !missing.equals(missingAtLastCheck)
            || groups.stream().anyMatch(group -> group.count(State.NOT_READY) > 0);
    missingAtLastCheck = missing;
    loop.schedule(isChanging ? interval.dividedBy(4) : interval, this::check);
    if (isConfirmed) {
      confirmed = groups;
      log(groups, missing);
    }
  }

  private void log(List<VoterGroup> groups, Set<String> missing) {
    long now = time.nanoTime();
    // Log once when all voters are known to be back. Log a loss when it changes, and hourly.
    boolean shouldLog =
        missing.isEmpty()
            ? !loggedAsMissing.isEmpty()
                && !groups.isEmpty()
                && groups.stream().allMatch(VoterGroup::isKnown)
            : !missing.equals(loggedAsMissing) || now - loggedAt >= REMIND_AFTER.toNanos();
    if (!shouldLog) {
      return;
    }
    loggedAsMissing = missing;
    loggedAt = now;
    for (VoterGroup group : groups) {
      String subject = groups.size() == 1 ? "Voters: " : "Voters of " + group.store() + ": ";
      String text = subject + VoterTexts.summary(group) + ".";
      if (group.unavailable() > 0) {
        LOG.log(Level.WARNING, text + " " + VoterTexts.ADVICE);
      } else {
        LOG.log(Level.INFO, text);
      }
    }
  }

  private static Set<String> missingVoters(List<VoterGroup> groups) {
    return groups.stream()
        .flatMap(group -> group.voters().stream())
        .filter(voter -> voter.state() == State.UNREACHABLE || voter.state() == State.NOT_READY)
        .map(VoterStatus::name)
        .collect(Collectors.toSet());
  }
}
