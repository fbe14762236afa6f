/** Measured figures and their presentation: JSON files, tables, charts and pages. */
@NullMarked
package io.primacy.lab.bench.report;

import org.jspecify.annotations.NullMarked;
