/** Listener interfaces between the health checks and the election service. Not part of the API. */
@NullMarked
package io.primacy.election.service.health.internal;

import org.jspecify.annotations.NullMarked;
