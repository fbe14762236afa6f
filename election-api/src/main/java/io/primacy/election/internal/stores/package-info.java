/**
 * What Primacy's own stores share with each other and with the modules that open them.
 *
 * <p>This package is not API, and can change at any time.
 */
@NullMarked
package io.primacy.election.internal.stores;

import org.jspecify.annotations.NullMarked;
