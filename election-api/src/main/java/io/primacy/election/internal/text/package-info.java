/**
 * Checks, shortens and redacts text, and writes it to messages and logs.
 *
 * <p>This package is not API, and can change at any time.
 */
@NullMarked
package io.primacy.election.internal.text;

import org.jspecify.annotations.NullMarked;
