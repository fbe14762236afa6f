/**
 * Ties locks to Spring's transactions, and offers them to Spring Integration. The locks themselves
 * are implemented in the core.
 *
 * <p>Start at {@code TransactionalLocks}, which delays a release until the transaction has ended.
 * {@code LockEntries} enters the fence for {@code LockGuard}. May use {@code tx}.
 */
@NullMarked
package io.primacy.spring.internal.locks;

import org.jspecify.annotations.NullMarked;
