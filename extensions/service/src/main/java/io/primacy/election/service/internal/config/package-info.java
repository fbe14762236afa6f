/**
 * Reads the configuration sections that a standalone node and an application have in common. Start
 * with {@code Source}. This package is internal, and may change in any release.
 */
@NullMarked
package io.primacy.election.service.internal.config;

import org.jspecify.annotations.NullMarked;
