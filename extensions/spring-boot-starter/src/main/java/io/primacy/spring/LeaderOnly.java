package io.primacy.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method only while this instance leads, for example together with {@code @Scheduled}.
 *
 * <p>On the other instances, a call throws {@link io.primacy.election.NotLeadingException}, and a
 * controller's client receives the status 503. A {@code void} method is skipped instead if a
 * scheduler calls it, if Spring calls it as an event listener or runner, or if it has no
 * parameters. Nothing is skipped inside a controller or a message listener.
 *
 * <p>A planned handover waits until running methods have returned. Meanwhile, threads to which
 * those methods have handed work can still call annotated methods. Near the drain limit, the
 * methods are interrupted, and after it their calls are refused.
 *
 * <p>A failover cannot wait. If the leadership is lost, for example because the database is down,
 * running methods are interrupted, {@code @Retryable} begins no further attempt, and their callers
 * get a {@code NotLeadingException} instead of the result.
 *
 * <p>While a leadership begins, a call from one of the application's own threads, such as a polling
 * loop, waits. While it ends, such a call can throw even if a standby would skip it. See {@link
 * LeadershipEvent}.
 *
 * <p>On a {@code @JmsListener} or {@code @KafkaListener}, the annotation starts and stops the
 * listener's container with the leadership, so that standbys receive no messages.
 *
 * <p>A returned {@code Future} or {@code CompletionStage}, and each subscription to a returned
 * {@code Mono} or {@code Flux}, count as a running method until they are done, and are cancelled
 * where a thread would be interrupted. Any other work that the method hands to other threads is
 * neither awaited nor cancelled.
 *
 * <p>If the default transaction manager uses PostgreSQL, MySQL or MariaDB, a blocking method is
 * <em>fenced</em>: that database rejects its writes once another instance has taken over, and the
 * method throws {@code NotLeadingException}. This covers the transactions, and the autocommit
 * statements that change rows, on the method's own thread. Other threads must call an annotated
 * method themselves. See {@link #fenced} and {@link #unfenced}.
 *
 * <p>On a class, the annotation applies to every method that other beans can call, unless the
 * method has its own annotation. Spring's lifecycle methods and listeners for {@link
 * LeadershipEvent} are exempt. It also works as a meta-annotation. {@link #value} and {@link #job}
 * can contain placeholders such as <code>${reports.election}</code>.
 *
 * <p>As with {@code @Transactional}, only calls from other beans are intercepted. The application
 * fails to start if an unguarded method of the same bean calls the method, or if Spring's proxy
 * cannot guard it, for example a private method, an init method or a Kotlin {@code suspend fun}.
 */
@Documented
@Target({ElementType.METHOD, ElementType.TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface LeaderOnly {

  /** The name of the election, one of {@code primacy.elections}. By default the first of them. */
  String value() default "";

  /**
   * Demands the fence, which the method otherwise gets only where it is available. The application
   * then does not start unless the method blocks, and the default transaction manager uses one
   * database with PostgreSQL, MySQL or MariaDB. The method cannot write through another transaction
   * manager, and a transaction that is declared read-only cannot write at all. The fence also
   * applies in tests that have a namespace of their own.
   */
  boolean fenced() default false;

  /**
   * Turns the fence off for this method. Its writes can then commit after another instance has
   * taken over, if this process freezes or loses its lease at the wrong moment. If a fenced method
   * calls this one, the caller's fence still applies.
   */
  boolean unfenced() default false;

  /**
   * The name under which the store records the runs of a {@code @Scheduled} method whose period is
   * at least a minute. Defaults to the bean and method name, for example {@code reports.daily}. If
   * you rename either of them, set this to the old name: a job with a new name counts as never run.
   *
   * <p>If this attribute is set, a schedule with an endless period, such as {@code Long.MAX_VALUE},
   * runs once for all instances and deployments. Otherwise it runs once after each start.
   */
  String job() default "";

  /**
   * Whether a {@code @Scheduled(cron = ...)} method that was due while no instance led runs as soon
   * as one does. One catch-up run replaces all missed runs. Otherwise missed runs are only
   * reported, unless they are late by no more than a failover takes.
   */
  boolean makeUpMissed() default false;

  /**
   * Whether an unfinished run of a {@code @Scheduled} method is repeated, once. A run is unfinished
   * if its instance crashed, or if Primacy interrupted it when the leadership ended. By default it
   * is only reported, because it may have done part of its work.
   */
  boolean repeatUnfinished() default false;
}
