/** What Primacy's own SQL stores need from the core. This package is not API. */
@NullMarked
package io.primacy.election.spi.jdbc.internal;

import org.jspecify.annotations.NullMarked;
