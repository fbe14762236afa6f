/**
 * The result of a run, and its JSON, Markdown and HTML files, which quote the specification.
 *
 * <p>Start at {@code TckReport}. May use {@code history} and {@code timing}.
 */
@NullMarked
package io.primacy.election.tck.internal.report;

import org.jspecify.annotations.NullMarked;
