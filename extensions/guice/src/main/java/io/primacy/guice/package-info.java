/**
 * Leader election for applications that use Guice. Install {@link io.primacy.guice.PrimacyModule},
 * bind the leader's work with {@link io.primacy.guice.PrimacyBinder}, and start {@link
 * io.primacy.guice.PrimacyService}.
 */
@NullMarked
package io.primacy.guice;

import org.jspecify.annotations.NullMarked;
