// How old the data is, whether it may be shown as current, and whose fault it is if not.
//
// The node answers from a cache. A request that finds the cache older than `refresh_ms` starts a read of the store,
// and a later request gets the result. So old data alone proves nothing about the store: perhaps nobody has asked.
// The store is at fault only if the node says so, or if a read that was due takes too long.
'use strict';

/** Older data is not called live, however long the lease is. */
const LIVE_LIMIT = 5 * SECOND;
/** Stands in for the lease while no session is known. */
const ASSUMED_LEASE = 10 * SECOND;

/**
 * What the page has learned from its requests. An instant is `{ monotonic, wall }`, from the browser's two clocks.
 *
 * - answer: the node's last answer, which lacks a `status` until the node has read the store
 * - data: the last answer that had a `status`, with the instant `askedAt` and the shortest `lease`
 * - failure: why the last request failed
 * - read: `{ since, waited }` while the node is reading the store
 */
const NO_CONTACT = { answer: null, data: null, failure: null, read: null };

/**
 * The monotonic clock stops while a laptop sleeps, and the wall clock can be set back, so the larger difference counts.
 * Neither is ever compared with the node's clock.
 */
const elapsed = (from, to) => Math.max(to.monotonic - from.monotonic, to.wall - from.wall);

const afterFailure = (contact, failure) => ({ ...contact, failure, read: null });

/** The age counts from `askedAt`, because the answer may have spent any part of the request's time on its way back. */
function afterAnswer(contact, answer, askedAt) {
  const isReading = !answer.status || answer.age_ms >= answer.refresh_ms;
  const isSameRead = contact.read && answer.status?.read_at === contact.answer.status?.read_at;
  const since = isSameRead ? contact.read.since : askedAt;
  return {
    answer,
    data: answer.status ? { ...answer, askedAt, lease: shortestLease(answer.status) } : contact.data,
    failure: null,
    read: isReading ? { since, waited: elapsed(since, askedAt) } : null,
  };
}

function shortestLease(status) {
  const sessions = status.elections.flatMap(election => election.candidates)
    .filter(candidate => candidate.session?.lease_ms > 0 && candidate.session_state !== 'ended');
  // A node that died long ago may have had another lease than those that run now.
  const renewed = sessions.filter(candidate => candidate.session_state === 'renewed');
  const leases = (renewed.length ? renewed : sessions).map(candidate => candidate.session.lease_ms);
  return leases.length ? leases.reduce((a, b) => Math.min(a, b)) : ASSUMED_LEASE;
}

/** A large namespace takes longer to read, which shows in a longer `refresh_ms`. */
function isReadOverdue({ answer, data, read }) {
  const usualLimit = Math.min(LIVE_LIMIT, (data?.lease ?? ASSUMED_LEASE) / 2);
  return read !== null && read.waited >= Math.max(usualLimit, (answer.refresh_ms ?? 0) / 2);
}

/** Why the data cannot be taken for the present, as `{ tone, text }`; null if it can. */
function doubtAbout(contact, isOld) {
  const { answer, data, failure, read } = contact;
  const node = answer?.node ?? 'The node';
  const bad = text => ({ tone: 'bad', text });
  const warn = text => ({ tone: 'warn', text });
  if (failure) return bad(`${node} ${failure}. Open this page on another node.`);
  if (!answer) return { tone: 'unknown', text: 'Asking the node.' };
  if (answer.problem) return bad(sentence(answer.problem));
  if (isReadOverdue(contact)) return bad(`The store is down or slow: ${node} is still waiting for it.`);
  if (!answer.status) return warn(`${node} has not read the store yet.`);
  if (!isOld) return null;
  if (!read && data.refresh_ms > SECOND) {
    return warn(`The data is older than a lease, because reading the store takes ${node} a long time.`);
  }
  return warn('The data is older than a lease.');
}

/**
 * Judges the data at an instant.
 *
 * - age: of the data; null if there is none
 * - now: the present time on the node's clock
 * - doubt: see doubtAbout
 * - isCurrent: whether anything may be green
 * - isLive: whether the page may say so
 *
 * @param validFor how long the result stays on the screen. Data that gets too old within this time is too old now
 */
function freshnessOf(contact, instant, validFor) {
  const { data } = contact;
  if (!data) return { age: null, now: null, doubt: doubtAbout(contact, true), isCurrent: false, isLive: false };
  const age = data.age_ms + elapsed(data.askedAt, instant);
  const doubt = doubtAbout(contact, age + validFor >= data.lease);
  const isCurrent = doubt === null;
  return { age, now: Date.parse(data.status.read_at) + age, doubt, isCurrent, isLive: isCurrent && age < LIVE_LIMIT };
}

/** Asks when the next read is due, and again when it should be done. This keeps the data young with few requests. */
function pauseBeforeNextRequest(contact) {
  const { answer, failure, read } = contact;
  if (failure || answer.problem || isReadOverdue(contact)) return SECOND;
  const refresh = answer.refresh_ms ?? SECOND;
  const wanted = read ? Math.min(SECOND, refresh / 4) : Math.min(2 * SECOND, refresh - answer.age_ms);
  return Math.max(SECOND / 4, wanted);
}
