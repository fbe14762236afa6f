/** The demo, fault tests, benchmarks and test servers. Never published. */
@NullMarked
package io.primacy.lab;

import org.jspecify.annotations.NullMarked;
