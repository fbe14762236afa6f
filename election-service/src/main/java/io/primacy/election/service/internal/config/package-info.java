/**
 * Internal, and may change in any release: reads the sections that a standalone node and an
 * application have in common. Start with {@code Section}.
 */
@NullMarked
package io.primacy.election.service.internal.config;

import org.jspecify.annotations.NullMarked;
