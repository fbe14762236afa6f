/** Libraries that elect a leader, each used as its documentation shows. */
@NullMarked
package io.primacy.lab.bench.library;

import org.jspecify.annotations.NullMarked;
