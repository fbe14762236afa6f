package io.primacy.election.core.record;

import io.primacy.election.Actor;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The stored progress of a recovery. All processes that take part continue from it. {@code
 * RecoveryRules} describes the steps.
 *
 * @param id identifies this recovery. A process <em>checks in</em> by writing the id into its
 *     session record
 * @param server the id of the server that is being recovered
 * @param serverName that server's name, in case another failover makes it a previous server
 * @param previousServers the other servers that may still be serving a leader
 * @param cause the sign that the store may have lost writes
 * @param rememberedVersion the highest version that any process has reported seeing
 * @param evidence why no previous server can confirm a lease any more; once it is stored, the wait
 *     for the old leases begins
 * @param floor the value above which all versions are raised; empty until that wait has ended
 * @param hasLoss whether a process or an operator has reported that writes really are missing
 */
public record RecoveryProgress(
    String id,
    String server,
    String serverName,
    Set<String> previousServers,
    String cause,
    long rememberedVersion,
    Optional<String> evidence,
    Optional<Floor> floor,
    boolean hasLoss) {

  /**
   * Stands for a previous server whose name is unknown. It matches no real server, so it never
   * counts as read-only.
   */
  public static final String UNKNOWN_SERVER = "an unknown server";

  /**
   * The lower bound to which the recovery raises every version, epoch and incarnation.
   *
   * @param wallMillis when it was chosen, on the clock of the server
   */
  public record Floor(long version, long wallMillis) {}

  /*
   * isAcceptance searches stored evidence for this text, so it must be the same in every release.
   */
  private static final String ACCEPTED = " accepted the server: ";

  private static final String RECOVERING = "recovering";
  private static final String PREVIOUS = "previous";
  private static final String EVIDENCE = "evidence";
  private static final String FLOOR = "floor";
  private static final String LOSS = "loss";

  public RecoveryProgress {
    previousServers = Collections.unmodifiableSet(new TreeSet<>(previousServers));
  }

  /** Returns the evidence text which says that an operator has allowed the recovery. */
  public static String acceptedBy(Actor operator) {
    return operator.name() + ACCEPTED + operator.reason();
  }

  public static boolean isAcceptance(String evidence) {
    return evidence.contains(ACCEPTED);
  }

  public RecoveryProgress withRememberedVersion(long version) {
    return new RecoveryProgress(
        id, server, serverName, previousServers, cause, version, evidence, floor, hasLoss);
  }

  public RecoveryProgress withEvidence(String found) {
    return new RecoveryProgress(
        id,
        server,
        serverName,
        previousServers,
        cause,
        rememberedVersion,
        Optional.of(found),
        floor,
        hasLoss);
  }

  public RecoveryProgress withFloor(Floor chosen) {
    return new RecoveryProgress(
        id,
        server,
        serverName,
        previousServers,
        cause,
        rememberedVersion,
        evidence,
        Optional.of(chosen),
        hasLoss);
  }

  public RecoveryProgress withLoss() {
    return new RecoveryProgress(
        id,
        server,
        serverName,
        previousServers,
        cause,
        rememberedVersion,
        evidence,
        floor,
        /* hasLoss= */ true);
  }

  public byte[] encode() {
    Line.Writer text =
        new Line.Writer()
            .line(RECOVERING)
            .put("id", id)
            .put("server", server)
            .put("name", serverName)
            .put("remembered", rememberedVersion)
            .put("cause", cause);
    previousServers.forEach(name -> text.line(PREVIOUS).put("name", name));
    evidence.ifPresent(found -> text.line(EVIDENCE).put("text", found));
    floor.ifPresent(
        chosen -> text.line(FLOOR).put("version", chosen.version).put("at", chosen.wallMillis));
    if (hasLoss) {
      text.line(LOSS).put("state", "reported");
    }
    return text.toBytes();
  }

  public static RecoveryProgress decode(byte[] bytes) throws UnreadableRecordException {
    Optional<LineReader> header = Optional.empty();
    Set<String> previousServers = new TreeSet<>();
    Optional<String> evidence = Optional.empty();
    Optional<Floor> floor = Optional.empty();
    boolean hasLoss = false;
    for (Line line : Line.decode(bytes)) {
      LineReader values = new LineReader(line);
      switch (line.word()) {
        case RECOVERING -> header = Optional.of(values);
        case PREVIOUS -> previousServers.add(values.get("name"));
        case EVIDENCE -> evidence = Optional.of(values.get("text"));
        case FLOOR -> floor = Optional.of(new Floor(values.count("version"), values.count("at")));
        case LOSS -> hasLoss = true;
        default -> {} // From a newer release.
      }
    }
    LineReader values =
        header.orElseThrow(
            () -> new UnreadableRecordException("it has no line '" + RECOVERING + "'"));
    return new RecoveryProgress(
        values.get("id"),
        values.get("server"),
        values.get("name"),
        previousServers,
        values.get("cause"),
        values.count("remembered"),
        evidence,
        floor,
        hasLoss);
  }

  /**
   * Returns the names to store for the previous servers that a backend reports. An empty name
   * becomes {@link #UNKNOWN_SERVER}.
   */
  public static Set<String> storedNames(Set<String> reported) {
    return reported.stream()
        .map(name -> name.isEmpty() ? UNKNOWN_SERVER : name)
        .collect(Collectors.toSet());
  }
}
