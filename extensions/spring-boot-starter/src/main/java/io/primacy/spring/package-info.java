/**
 * Leader election for Spring Boot. Add {@link io.primacy.spring.LeaderOnly} to the methods that
 * only one instance may run.
 *
 * <p>To read the implementation, start at {@code PrimacyAutoConfiguration}, which creates the beans
 * from the packages below {@code internal}. Calls are intercepted in {@code methods}, scheduled in
 * {@code jobs} and fenced in {@code tx}.
 */
@NullMarked
package io.primacy.spring;

import org.jspecify.annotations.NullMarked;
