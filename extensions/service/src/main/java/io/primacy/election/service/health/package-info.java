/**
 * Decides whether this node may lead, by running health checks and by watching which server of the
 * application's database is writable.
 */
@NullMarked
package io.primacy.election.service.health;

import org.jspecify.annotations.NullMarked;
