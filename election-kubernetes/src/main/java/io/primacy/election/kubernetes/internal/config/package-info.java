/**
 * Finds the API server and the credentials: in the settings, in the pod's service account or in a
 * kubeconfig.
 *
 * <p>Start at {@code Access}. Uses only the shared helpers.
 */
@NullMarked
package io.primacy.election.kubernetes.internal.config;

import org.jspecify.annotations.NullMarked;
