package io.primacy.election.node.config;

import io.primacy.election.Candidacy;
import io.primacy.election.service.internal.config.CandidacySettings;

/**
 * The candidacy of the node in one election.
 *
 * @param election the name of the election
 * @param candidacy the node's priority, eligibility and attributes in that election
 */
public record CandidacyConfig(String election, Candidacy candidacy) {

  public CandidacyConfig {
    CandidacySettings.checkAttributes(candidacy.attributes());
  }
}
