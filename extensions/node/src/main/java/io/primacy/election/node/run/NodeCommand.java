package io.primacy.election.node.run;

import io.primacy.election.Candidacy;
import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.NodeView;
import io.primacy.election.internal.admin.ElectionDetails;
import io.primacy.election.service.internal.Succession;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The command that started a node. The node publishes it as a candidate attribute, because nothing
 * else distinguishes a node of {@code run}, which does no work, from one that works.
 */
public enum NodeCommand {
  RUN,
  EXEC;

  /** The key of the candidate attribute that holds the command. */
  public static final String ATTRIBUTE = "primacy.command";

  /** An application that lists its work publishes this attribute, even if it has no name. */
  private static final String WORK = "primacy.work";

  /**
   * Leaves room, within a candidacy's limit of 16, for two attributes that the node may add later.
   */
  private static final int MAX_ATTRIBUTES = 14;

  /** Adds this command to a candidacy, if there is room for it. */
  public Candidacy mark(Candidacy candidacy) {
    return withAttribute(candidacy, ATTRIBUTE, attributeValue());
  }

  /** Marks a candidate that leaves after one run, so that its election may be without a leader. */
  public static Candidacy markOnce(Candidacy candidacy) {
    return withAttribute(candidacy, ElectionDetails.ONCE, "true");
  }

  /** Marks a single run as successful, so that a handover to it does not count as failed. */
  public static Candidacy markSucceeded(Candidacy candidacy) {
    return withAttribute(candidacy, ElectionDetails.SUCCEEDED, "true");
  }

  private static Candidacy withAttribute(Candidacy candidacy, String attribute, String value) {
    Map<String, String> attributes = new TreeMap<>(candidacy.attributes());
    attributes.put(attribute, value);
    return attributes.size() > MAX_ATTRIBUTES ? candidacy : candidacy.withAttributes(attributes);
  }

  /** Returns whether this command started a candidate. */
  public boolean isOriginOf(Candidate candidate) {
    return attributeValue().equals(candidate.attributes().get(ATTRIBUTE));
  }

  private String attributeValue() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * Describes a live candidate that is known to do work when it leads: an application, or a program
   * under {@code exec}. Empty if there is none.
   */
  public static Optional<String> describeWorker(Succession election) {
    return election.view().candidates().stream()
        .filter(candidate -> !RUN.isOriginOf(candidate) && election.isAlive(candidate))
        .flatMap(candidate ->
            describeWork(candidate, election.sessions())
                .map(work -> candidate.node() + " (" + work + ")")
                .stream())
        .findFirst();
  }

  /** Describes what a candidate does when it leads. Empty if that is unknown. */
  public static Optional<String> describeWork(Candidate candidate, Map<String, NodeView> sessions) {
    return EXEC.isOriginOf(candidate)
        ? Optional.of("a program under 'primacy exec'")
        : Optional.ofNullable(sessions.get(candidate.node()))
            .flatMap(NodeView::application)
            .map(application -> "the application " + application.name())
            .or(() ->
                Optional.of("an application")
                    .filter(_ -> candidate.attributes().containsKey(WORK)));
  }
}
