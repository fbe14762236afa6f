/**
 * Reads and checks the {@code primacy.*} properties, and chooses the store.
 *
 * <p>Start at {@code ElectionsConfigFactory}. May use {@code testing}.
 */
@NullMarked
package io.primacy.spring.internal.config;

import org.jspecify.annotations.NullMarked;
