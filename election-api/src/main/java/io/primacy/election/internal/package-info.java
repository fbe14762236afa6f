/** Shared with Primacy's other modules. This package is not API and can change at any time. */
@NullMarked
package io.primacy.election.internal;

import org.jspecify.annotations.NullMarked;
