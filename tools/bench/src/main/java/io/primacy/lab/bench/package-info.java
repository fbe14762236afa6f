/** Benchmarks that compare Primacy with other election libraries on real services. */
@NullMarked
package io.primacy.lab.bench;

import org.jspecify.annotations.NullMarked;
