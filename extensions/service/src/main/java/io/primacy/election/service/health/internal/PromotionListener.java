package io.primacy.election.service.health.internal;

/**
 * An optional addition to {@code DatabaseAffinity.Listener}, for a listener that needs to know when
 * a database server near this node is promoted.
 */
public interface PromotionListener {

  /**
   * Called when a server near this node becomes the only writable one. Not called for a server that
   * already had that role when it was first polled.
   */
  void promotedNearby();
}
