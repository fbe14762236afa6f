// Facts about the elections of a status document. The node has decided who leads and who can follow, as for the
// commands: see LeaderState and Succession. Like those decisions, these facts describe the time `readAt`.
'use strict';

/** A leader that has less of its lease left has missed renewals. */
const LOW_LEASE_SHARE = 0.4;
/** The default start limit, and the minute in which work must prove itself. */
const FAILED_START_LIMIT = 2 * MINUTE;
/** One command sets a directive in many elections, one after the other, so their times differ a little. */
const SAME_COMMAND_LIMIT = 5 * SECOND;

const isIdle = election => election.needs_leader === false;
const isLed = election => election.leader_state === 'leads' || election.leader_state === 'takes-over';
const sessionOf = (election, node) => election.candidates.find(candidate => candidate.node === node)?.session;

/** The session in which the leader was elected. After a restart its node has another one, which says nothing about it. */
function leaderSession(election) {
  const session = election.leader && sessionOf(election, election.leader.node);
  return session && session.incarnation === election.leader.incarnation ? session : null;
}

/** Whether a pause keeps all nodes from taking over. */
const isPaused = (election, readAt) => election.directives.some(directive => directive.kind === 'pause'
  && Date.parse(directive.until) > readAt && (!directive.node || directive.node === election.leader?.node));

/** Such a node would take over, but must be expected to fail again. */
const failedToStart = candidate => Boolean(candidate.failure?.last_start_failed && candidate.failure.wait_until);
const canFollow = (election, candidate) => election.successors.includes(candidate.node) && !failedToStart(candidate);

function failureText({ count, at, error }, readAt) {
  return `failed ${count > 1 ? `${count} times in a row, most recently ` : ''}at ${timeText(at, readAt)}: ${error}`;
}

/** Why a standby cannot take over; 'paused' if nothing but a pause keeps it, and null if it can. */
function obstacleOf(election, candidate, { readAt, checking }) {
  const health = candidate.attributes?.health;
  if (canFollow(election, candidate)) return null;
  if (candidate.session_state === 'ended') return 'has ended';
  if (candidate.session_state === 'silent') return checking ? 'is being checked' : 'does not renew its lease';
  if (election.directives.some(d => d.kind === 'drain' && d.node === candidate.node)) return 'is drained';
  if (candidate.cool_down && !health) return `is cooling down until ${timeText(candidate.cool_down.until, readAt)}`;
  if (!candidate.eligible) return health ? `failed a health check: ${health}` : 'is not eligible';
  if (failedToStart(candidate)) return 'failed to start its work';
  return candidate.session ? 'paused' : 'has no readable session';
}

/** The candidates other than the leader, in the order in which they would lead. */
const standbysOf = (election, snapshot) => election.candidates
  .filter(candidate => candidate.node !== election.leader?.node)
  .map(candidate => ({ ...candidate, obstacle: obstacleOf(election, candidate, snapshot) }));

/**
 * What is known about the leader's lease now. Its `state` is 'none', 'ended', 'expired' (`ago`), 'unknown' or 'running'.
 * A running lease counts down from the last renewal that was read, so the page never assumes a later renewal.
 */
function leaseOf(election, { checking }, { age, isCurrent }) {
  if (!election.leader || isIdle(election)) return { state: 'none' };
  if (election.leader_state === 'ended') return { state: 'ended' };
  const session = leaderSession(election);
  if (session?.headroom_ms === undefined) return { state: 'none' };
  const left = session.headroom_ms - age;
  if (!isCurrent) return { state: 'unknown' };
  if (election.leader_state === 'silent' && !checking) return { state: 'expired', ago: -left };
  if (left <= 0) return { state: 'unknown' };
  return { state: 'running', left, length: session.lease_ms, isLow: session.headroom_ms < LOW_LEASE_SHARE * session.lease_ms };
}

/** An election's directives, and its open request as one of the kind 'request'. */
const ordersOf = election => [...election.directives, ...election.request ? [{ ...election.request, kind: 'request' }] : []];

/** Groups the orders that one command has given to several elections, as `{ order, elections }`. */
function groupOrders(elections) {
  const isClose = (a, b) => a === b || Math.abs(Date.parse(a) - Date.parse(b)) <= SAME_COMMAND_LIMIT;
  const groupsByWording = new Map();
  for (const election of elections) {
    for (const order of ordersOf(election)) {
      const wording = JSON.stringify([order.kind, order.want, order.node, order.target, order.priority, order.by, order.reason]);
      if (!groupsByWording.has(wording)) groupsByWording.set(wording, []);
      const groups = groupsByWording.get(wording);
      const group = groups.find(other => isClose(other.order.at, order.at) && isClose(other.order.until, order.until));
      if (group) group.elections.push(election.election);
      else groups.push({ key: wording + order.at + order.until, order, elections: [election.election] });
    }
  }
  return [...groupsByWording.values()].flat();
}

/** The changes of leader, newest first. */
const changesOf = elections => elections
  .flatMap(election => election.transitions.map(change => ({ election: election.election, change, at: Date.parse(change.at) })))
  .sort((a, b) => b.at - a.at);

/** The record names a dead leader until another node takes over. This is when it stopped leading, at the latest. */
function endOfLastLeadership(election, { readAt, checking }) {
  if (election.leader_state === 'silent' && checking) return readAt;
  return isLed(election) ? readAt : readAt + Math.min(0, leaderSession(election)?.headroom_ms ?? 0);
}

/**
 * An election's history as periods `{ kind, from, to, node, token }`. The kinds are 'earlier' (a leadership whose start the
 * record no longer has), 'led', 'gap' and 'failed'. The last two come last, so that nothing is drawn over a short one.
 */
function periodsOf(election, snapshot) {
  const led = [], gaps = [], failures = [];
  election.transitions.forEach((change, index) => {
    const at = Date.parse(change.at), gap = change.without_leader_ms ?? 0, next = election.transitions[index + 1];
    if (index === 0 && change.from) {
      if (change.work_failed) failures.push({ kind: 'failed', node: change.from, from: at - gap, to: at - gap });
      else led.push({ kind: 'earlier', node: change.from, from: -Infinity, to: at - gap });
    }
    if (!change.leader) {
      gaps.push({ kind: 'gap', from: at, to: next ? Date.parse(next.at) : snapshot.readAt });
      return;
    }
    const end = next ? Date.parse(next.at) - (next.without_leader_ms ?? 0) : endOfLastLeadership(election, snapshot);
    const to = Math.max(at, end);
    led.push({ kind: 'led', node: change.leader, token: change.token, from: at, to });
    if (change.from && gap) gaps.push({ kind: 'gap', from: at - gap, to: at });
    if (!next && (to < snapshot.readAt || election.leader_state === 'ended')) gaps.push({ kind: 'gap', from: to, to: snapshot.readAt });
    // The record does not say whether the work ever ran. Of a long leadership, only the end is marked.
    if (next?.work_failed) failures.push({ kind: 'failed', node: change.leader, from: to - at > FAILED_START_LIMIT ? to : at, to });
  });
  return [...led, ...election.on_demand ? [] : gaps, ...failures];
}

/** The names of all nodes that the elections mention, sorted. */
function nodesOf(elections) {
  const names = elections.flatMap(election => [
    election.leader?.node,
    ...election.candidates.map(candidate => candidate.node),
    ...election.transitions.flatMap(change => [change.from, change.leader])]);
  return [...new Set(names)].filter(Boolean).sort(new Intl.Collator('en', { numeric: true }).compare);
}
