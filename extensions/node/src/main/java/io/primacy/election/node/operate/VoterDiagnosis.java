package io.primacy.election.node.operate;

import io.primacy.election.ElectionsConfig;
import io.primacy.election.StoreMove.Phase;
import io.primacy.election.VoterGroup;
import io.primacy.election.VoterStatus.State;
import io.primacy.election.internal.text.VoterTexts;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.embedded.VoterSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The checks of {@code doctor} for the voters or servers of a store.
 *
 * @param hasWritten whether the store has just answered a write, which normally takes a majority
 */
record VoterDiagnosis(NamespaceConnection operator, boolean hasWritten) {

  /** An IPv4 or IPv6 address with a port. */
  private static final Pattern IP_ADDRESS = Pattern.compile("[0-9.]+:\\d+|.*:.*:\\d+");

  private static final int MIN_VOTERS = 3;

  /**
   * Checks the voters of each store in use.
   *
   * @param phase the phase of the move between stores; empty if there is none
   */
  List<Finding> findings(Optional<Phase> phase) {
    boolean needsOldStore = phase.filter(now -> now != Phase.MOVED).isPresent();
    List<Finding> findings = new ArrayList<>();
    VoterReport report = VoterReport.readIfPossible(operator);
    report
        .groups()
        .forEach(group ->
            findings.add(
                checkEmbedded(
                    report.subject(group), group, operator.commandConfig().hasFile(), hasWritten)));
    ElectionsConfig config = operator.config();
    config
        .moveFrom()
        .filter(old -> needsOldStore)
        .flatMap(old ->
            probeServers(
                "voters of the old store",
                operator.backends().oldStore().orElseThrow(),
                old,
                /* inUse= */ true))
        .ifPresent(findings::add);
    probeServers(
            needsOldStore ? "voters of the new store" : "voters",
            operator.backends().store(),
            config,
            !phase.equals(Optional.of(Phase.PREPARING)))
        .ifPresent(findings::add);
    return findings;
  }

  private Optional<Finding> probeServers(
      String subject, ElectionBackend backend, ElectionsConfig store, boolean inUse) {
    Set<String> servers = store.provider().servers(store.settings());
    // Only embedded stores have a voter id, and checkEmbedded covers those.
    if (servers.isEmpty() || store.provider().settings().contains(VoterSettings.ID)) {
      return Optional.empty();
    }
    return VoterReport.probe(backend, store).groups().stream()
        .map(group -> new VoterGroup(group.store(), inUse, group.voters()))
        .map(group ->
            checkServers(subject, servers, group, operator.commandConfig().hasFile(), hasWritten))
        .findFirst();
  }

  static Finding checkEmbedded(
      String subject, VoterGroup group, boolean isFromFile, boolean hasWritten) {
    int count = group.voters().size();
    if (count == 0 || count >= MIN_VOTERS) {
      return checkStates(subject, group, hasWritten);
    }
    Finding found =
        tooFew(
            subject, count, group, "Use three; the third may be a witness that runs nothing else");
    // A URL may list fewer voters than the nodes use, so a low count alone is only a note.
    return isFromFile || group.unavailable() > 0 ? found : Finding.note(subject, found.message());
  }

  /**
   * Checks a store that runs on separate servers, such as ZooKeeper.
   *
   * @param servers the configured servers, as {@code host:port}
   * @param isFromFile false for a URL, which may name one server although the nodes use several
   */
  static Finding checkServers(
      String subject,
      Set<String> servers,
      VoterGroup group,
      boolean isFromFile,
      boolean hasWritten) {
    String first = servers.iterator().next();
    if (servers.size() == 1 && !IP_ADDRESS.matcher(first).matches()) {
      // Resolving the name would not help, because a load balancer has one address for all servers.
      return Finding.note(
          subject,
          "cannot be counted, because "
              + first
              + " may be one server or a name for several. At least three are necessary to"
              + " tolerate the loss of one");
    }
    int count =
        group.voters().isEmpty() ? servers.size() : Math.min(servers.size(), group.voters().size());
    if (count >= MIN_VOTERS) {
      return group.voters().isEmpty()
          ? Finding.uncheckedVoters(subject, VoterTexts.summary(group))
          : checkStates(subject, group, hasWritten);
    }
    return isFromFile
        ? tooFew(subject, count, group, "Use three servers that vote, and list all of them")
        : Finding.note(
            subject,
            "the URL names fewer than three"
                + VoterTexts.describeProblems(group)
                + ". If there are no others, this is not highly available");
  }

  private static Finding tooFew(String subject, int count, VoterGroup group, String advice) {
    return Finding.bad(
        subject,
        "%d configured, which tolerates the loss of 0: this is not highly available%s. %s"
            .formatted(count, VoterTexts.describeProblems(group), advice));
  }

  private static Finding checkStates(String subject, VoterGroup group, boolean hasWritten) {
    if (hasWritten && group.inUse() && group.isKnown() && group.spare() < 0) {
      return unconfirmedMajority(subject, group);
    }
    String found = VoterTexts.summary(group);
    if (group.unavailable() > 0) {
      return Finding.bad(subject, found + ". " + VoterTexts.ADVICE);
    }
    return group.isKnown() ? Finding.good(subject, found) : Finding.note(subject, found);
  }

  /**
   * Reports a store that answers writes although this command cannot see a majority. The finding is
   * still bad, because nothing shows that the store would survive the loss of another server.
   */
  private static Finding unconfirmedMajority(String subject, VoterGroup group) {
    String found =
        "the store has just answered a write, but this command could confirm only %d of %d%s. "
            .formatted(
                group.count(State.UP_TO_DATE),
                group.voters().size(),
                VoterTexts.describeProblems(group));
    return Finding.bad(subject, found + VoterTexts.ADVICE);
  }
}
