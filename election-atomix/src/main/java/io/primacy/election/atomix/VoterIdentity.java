package io.primacy.election.atomix;

import io.atomix.utils.net.Address;
import io.primacy.election.Names;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Checks that a connection leads to the intended voter of the same cluster, since Atomix's messages
 * identify neither. A pod can get an address that DNS caches still map to another voter, and its
 * responses would then count twice. Raft would also mistake another cluster's log for its own if
 * the terms match.
 *
 * <p>Thread-safe.
 */
final class VoterIdentity {

  static final String SUBJECT = "primacy-who";

  private static final Logger LOG = System.getLogger(VoterIdentity.class.getName());

  private final String self;
  private final Map<Address, String> voters;
  private final Supplier<String> cluster;
  private final Map<Address, String> problems = new ConcurrentHashMap<>();

  /**
   * What a voter says about itself.
   *
   * @param cluster see {@link ClusterId}; empty if it has none yet
   */
  record Introduction(String voter, String cluster) {

    static Introduction parse(byte[] content) {
      String[] lines = new String(content, StandardCharsets.UTF_8).split("\n", 3);
      return new Introduction(Names.requireValid("voter", lines[0]), lines[1]);
    }
  }

  /**
   * @param voters the names of the other voters
   * @param cluster this voter's {@link ClusterId}
   */
  VoterIdentity(String self, Map<Address, String> voters, Supplier<String> cluster) {
    this.self = self;
    this.voters = voters;
    this.cluster = cluster;
  }

  byte[] introduction() {
    return (self + "\n" + cluster.get()).getBytes(StandardCharsets.UTF_8);
  }

  boolean isVoter(Address address) {
    return voters.containsKey(address);
  }

  boolean isOfAnotherCluster(Introduction peer) {
    String localClusterId = cluster.get();
    return !localClusterId.isEmpty()
        && !peer.cluster().isEmpty()
        && !localClusterId.equals(peer.cluster());
  }

  /**
   * Checks a new connection to a voter, and logs the reason for a refusal if it has changed.
   *
   * @return why the connection must not be used; empty if it is accepted
   */
  Optional<String> check(Address to, Introduction peer) {
    Optional<String> problem = mismatch(to, peer);
    if (problem.isEmpty()) {
      problems.remove(to);
    } else if (!problem.get().equals(problems.put(to, problem.get()))) {
      LOG.log(Level.WARNING, "No connection to " + voters.get(to) + ": " + problem.get() + ".");
    }
    return problem;
  }

  /** Returns why the last connection to a voter was refused. */
  Optional<String> problem(Address to) {
    return Optional.ofNullable(problems.get(to));
  }

  private Optional<String> mismatch(Address to, Introduction peer) {
    if (!peer.voter().equals(voters.get(to))) {
      return Optional.of(
          "its address leads to the voter "
              + peer.voter()
              + ". Wait for DNS, or correct primacy.election.atomix.members");
    }
    return isOfAnotherCluster(peer)
        ? Optional.of(
            "its log belongs to another cluster than that of "
                + self
                + ". Stop the voter that differs from the majority, move its data-dir away, and"
                + " start it with an empty one")
        : Optional.empty();
  }
}
