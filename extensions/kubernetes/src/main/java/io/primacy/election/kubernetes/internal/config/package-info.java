/**
 * Finds the API server and the credentials: in the settings, in the pod's service account or in a
 * kubeconfig.
 *
 * <p>Start at {@code Access}. Within this store, it depends only on the helpers in the parent
 * package.
 */
@NullMarked
package io.primacy.election.kubernetes.internal.config;

import org.jspecify.annotations.NullMarked;
