package io.primacy.election.tck;

/** A handle for an injected fault, which lasts until {@link #end} is called. */
@FunctionalInterface
public interface Outage {

  /** Repairs the fault. May return before the store works again. */
  void end() throws Exception;
}
