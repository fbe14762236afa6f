package io.primacy.election.service;

import static java.util.Objects.requireNonNull;
import io.primacy.election.Contender;
import io.primacy.election.ElectionObserver;
import io.primacy.election.ElectionView;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

  /** Receives the changes of state. */
  @FunctionalInterface
  interface LifecycleListener {

    /**
     * The state changed. Called in order, one change at a time, on the thread that made the change;
     * must return quickly and must not throw. An exception is only logged.
     */
    void changed(String election, LifecycleState before, LifecycleState now);

    /** A component did not return in time. Nothing can start before it is {@link #freed}. */
    default void stuck(String component, String what) {}

    /** A component that was stuck has returned. */
    default void freed(String component) {}
  }
