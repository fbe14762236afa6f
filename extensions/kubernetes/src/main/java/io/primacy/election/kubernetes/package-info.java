/**
 * A store that keeps election records in Kubernetes Lease objects.
 *
 * <p>To read the implementation, start at {@code KubernetesBackend}, which connects the packages
 * below {@code internal}.
 */
@NullMarked
package io.primacy.election.kubernetes;

import org.jspecify.annotations.NullMarked;
