/** Shared with the Spring Boot starter. This package is not API and can change at any time. */
@NullMarked
package io.primacy.fence.jdbc.internal;

import org.jspecify.annotations.NullMarked;
