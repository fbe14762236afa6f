/**
 * Keeps election records in an SQLite file: the example of {@code docs/vendors/write-a-store.md}.
 */
@NullMarked
package io.primacy.example.sqlite;

import org.jspecify.annotations.NullMarked;
