/** Keeps election records in etcd: the example of {@code docs/vendors/write-a-store.md}. */
@NullMarked
package io.primacy.example.etcd;

import org.jspecify.annotations.NullMarked;
