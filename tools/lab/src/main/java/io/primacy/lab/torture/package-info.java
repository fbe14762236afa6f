/** The command {@code torture}: random faults in a cluster, and a check of what it did. */
@NullMarked
package io.primacy.lab.torture;

import org.jspecify.annotations.NullMarked;
