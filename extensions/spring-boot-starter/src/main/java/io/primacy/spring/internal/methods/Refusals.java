package io.primacy.spring.internal.methods;

import io.primacy.election.NotLeadingException;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.stream.Stream;

/**
 * Stops a message listener without {@code @LeaderOnly} that has failed because a method that it
 * calls was refused. Otherwise its container would deliver the message again at once. Kafka's
 * default error handler discards a record after ten such attempts, and JMS brokers give up too.
 *
 * <p>The refusal alone is no reason to stop the container, because the listener may catch it. So
 * this class remembers which election has thrown each exception, until the exception is collected.
 */
public final class Refusals {

  private static final int MAX_CAUSES = 20; // A chain of causes can be circular.

  private static final Map<Throwable, LeaderListeners> ELECTIONS =
      Collections.synchronizedMap(new WeakHashMap<>());

  private Refusals() {}

  /** Notes the election of an exception, unless a nested call has already noted its own. */
  static NotLeadingException note(NotLeadingException refusal, LeaderListeners election) {
    ELECTIONS.putIfAbsent(refusal, election);
    return refusal;
  }

  /**
   * Call this before the container delivers another message.
   *
   * @return whether a refused call has caused the failure
   */
  public static boolean listenerFailed(ListenerContainer container, Throwable failure) {
    Optional<LeaderListeners> election =
        Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
            .limit(MAX_CAUSES)
            .filter(NotLeadingException.class::isInstance)
            .flatMap(refusal -> Stream.ofNullable(ELECTIONS.get(refusal)))
            .findFirst();
    election.ifPresent(listeners -> listeners.adopt(container));
    return election.isPresent();
  }
}
