package io.primacy.lab.bench.library;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Starts the members of each {@link QuorumLibrary}. */
public final class QuorumMembers {

  private QuorumMembers() {}

  /** The options of the JVM that the library asks for. */
  public static List<String> javaOptions(QuorumLibrary library) {
    return library == QuorumLibrary.HAZELCAST ? HazelcastMember.JAVA_OPTIONS : List.of();
  }

  /**
   * Joins the others, and returns when all voters work.
   *
   * @param voters host and port of each voter
   * @param self the index of this process, and of its voter if that is embedded
   * @param data the voter's directory, which outlasts the process
   */
  public static QuorumLibrary.Member join(
      QuorumLibrary library, List<String> voters, int self, Duration session, Path data)
      throws Exception {
    return library == QuorumLibrary.HAZELCAST
        ? new HazelcastMember(voters, self, session)
        : new PrimacyMember(library, voters, self, session, data);
  }
}
