/** Starts an API server of Kubernetes for tests. */
@NullMarked
package io.primacy.kubernetes;

import org.jspecify.annotations.NullMarked;
