package io.primacy.election.service.health.internal;

/** What a listener of the database affinity can also be told. */
public interface PromotionListener {

  /** A near server has become the only writable one, after this node has seen that it was not. */
  void promotedNearby();
}
