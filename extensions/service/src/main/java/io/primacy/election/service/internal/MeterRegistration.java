package io.primacy.election.service.internal;

import io.primacy.election.Elections;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.spi.Registration;
import java.util.function.Function;

/**
 * Keeps meters registered under the current name of a node. A node without a configured name takes
 * a free one with its first session, and may take another later. A meter's labels cannot change, so
 * the meters are then removed and registered again. Thread-safe.
 */
public final class MeterRegistration implements Registration {

  private final Elections elections;
  private final Function<String, Registration> register;

  // All guarded by this.
  private Registration observing = () -> {};
  private Registration meters = () -> {};
  private String name = "";
  private boolean closed;

  /**
   * Creates the registration without any meters.
   *
   * @param register registers the meters under a name, and returns what removes exactly those
   */
  public MeterRegistration(Elections elections, Function<String, Registration> register) {
    this.elections = elections;
    this.register = register;
  }

  /** Registers the meters, and begins to follow the name. */
  public synchronized void open() {
    // Observe first, so that no change of name falls between the two steps.
    Internals.find(elections).ifPresent(node -> observing = node.observeName(this::update));
    update();
  }

  /**
   * Registers the meters again if the name has changed. That also happens by itself, but on another
   * thread, so call this before counting an event that must not be lost with the old meters.
   */
  public synchronized void update() {
    String current = elections.node();
    if (!closed && !current.equals(name)) {
      name = current;
      meters.close();
      meters = register.apply(current);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    observing.close();
    meters.close();
  }
}
