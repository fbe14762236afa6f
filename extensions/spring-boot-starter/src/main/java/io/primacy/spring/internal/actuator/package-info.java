/**
 * Reports to Spring Boot Actuator: {@code /actuator/primacy}, health and the metrics of jobs.
 *
 * <p>Start at {@code PrimacyEndpoint}. May use {@code lifecycle}, {@code jobs} and {@code config}.
 */
@NullMarked
package io.primacy.spring.internal.actuator;

import org.jspecify.annotations.NullMarked;
