/** Meters for Micrometer, which is an optional dependency. */
@NullMarked
package io.primacy.election.service.metrics;

import org.jspecify.annotations.NullMarked;
