/** Tools that the tests of all modules share. */
@NullMarked
package io.primacy.testing;

import org.jspecify.annotations.NullMarked;
