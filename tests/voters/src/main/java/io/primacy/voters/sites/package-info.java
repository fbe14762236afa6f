/** Cuts the lines between three sites, each of which runs one server of a store. */
@NullMarked
package io.primacy.voters.sites;

import org.jspecify.annotations.NullMarked;
