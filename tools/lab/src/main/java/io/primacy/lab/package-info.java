/** The demo, fault tests and other commands for contributors. Never published. */
@NullMarked
package io.primacy.lab;

import org.jspecify.annotations.NullMarked;
