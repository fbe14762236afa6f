/**
 * For stores in the database of the application: how to log in like the application, how to choose
 * among several servers, and how to recognise a server that lacks commits.
 */
@NullMarked
package io.primacy.election.spi.jdbc;

import org.jspecify.annotations.NullMarked;
