/** What the health checks share with the service. Not part of the API. */
@NullMarked
package io.primacy.election.service.health.internal;

import org.jspecify.annotations.NullMarked;
