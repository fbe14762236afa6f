/** A store that keeps election records in Kubernetes Lease objects. */
@NullMarked
package io.primacy.election.kubernetes;

import org.jspecify.annotations.NullMarked;
