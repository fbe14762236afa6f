/**
 * The built-in checks, and what runs all checks. Start at {@code HealthMonitor}. This package is
 * not API, and can change at any time.
 */
@NullMarked
package io.primacy.election.service.health.internal;

import org.jspecify.annotations.NullMarked;
