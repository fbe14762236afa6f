/**
 * The text format of all records, and the records that several packages read.
 *
 * <p>Start at {@code ElectionRecord} and {@code SessionRecord}. {@code Line} defines the syntax.
 *
 * <p>Internal. Uses no other package of the core.
 */
@NullMarked
package io.primacy.election.core.record;

import org.jspecify.annotations.NullMarked;
