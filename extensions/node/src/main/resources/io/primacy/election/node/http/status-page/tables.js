// The sections that are tables: elections, jobs, shards, voters, directives and changes.
'use strict';

const CHANGE_LIMIT = 12;
/** For the shards or elections that one cell lists. */
const NAME_LIMIT = 8;

const IDLE_TEXTS = { 'never-used': 'never had a candidate', 'between-runs': 'idle between runs', retired: 'retired' };

const actorText = ({ by, reason }) => reason ? `${by}: ${reason}` : by;

function orderText(order, now) {
  switch (order.kind) {
    case 'pause': {
      const left = Date.parse(order.until) - now;
      return `paused${order.node ? ` for ${order.node}` : ''}, ${left > 0 ? `${durationText(left)} left` : 'over'}`;
    }
    case 'priority': return `${order.node} has priority ${order.priority}`;
    case 'drain': return `${order.node} is drained`;
    case 'request': return `requested: ${order.want}${order.target ? ` to ${order.target}` : ''}`;
    default: return `${order.node} is preferred`;
  }
}

// Elections

/** The directives stand in the election's row, because they often explain its problem. */
function nameCell(election, { freshness }) {
  const toneOf = order => order.kind === 'pause' || order.kind === 'drain' ? 'warn' : '';
  return [h('span', { class: 'name' }, election.election),
    ordersOf(election).map(order => remark(toneOf(order), orderText(order, freshness.now), toned('soft', ` (${actorText(order)})`)))];
}

function leaderRemark(election, problem) {
  if (problem === PROBLEMS.checkingLeader) return 'is being checked';
  if (problem === PROBLEMS.heldUp) return 'has not stopped its work';
  return { ended: 'has ended', silent: 'does not renew its lease', 'takes-over': 'takes over' }[election.leader_state];
}

function leaderCell(election, problem, { snapshot }) {
  if (isIdle(election)) return [toned('soft', IDLE_TEXTS[election.idle]), election.retired && remark('soft', actorText(election.retired))];
  if (!election.leader) return h('strong', { class: 'bad' }, 'no leader');
  const process = leaderSession(election)?.process;
  const text = leaderRemark(election, problem);
  return [nodeLabel(election.leader.node, snapshot), process && remark('soft', process), text && remark(problem.tone, text)];
}

function workCell(election, lease, { freshness }) {
  if (election.leader_state !== 'leads') return '';
  if (!election.work) return toned('soft', 'not published');
  if (!freshness.isCurrent || lease.state === 'unknown') return toned('soft', `was ${election.work}`);
  return toned(election.work === 'active' ? 'good' : 'warn', election.work);
}

function leaseCell(lease) {
  const bar = share => h('span', { class: lease.isLow ? 'lease low' : 'lease', 'aria-hidden': 'true' },
    h('i', { style: `width: ${Math.round(100 * Math.min(1, share))}%` }));
  switch (lease.state) {
    case 'running': return [toned('', `${secondsText(lease.left)} of ${lease.length / SECOND} s`), bar(lease.left / lease.length)];
    case 'expired': return [toned('bad', `expired ${durationText(lease.ago)} ago`), bar(0)];
    case 'ended': return [toned('bad', 'ended'), bar(0)];
    case 'unknown': return [toned('soft', 'unknown'), bar(0)];
    default: return '';
  }
}

function successorCell(election, { snapshot }) {
  const standbys = standbysOf(election, snapshot);
  const labels = some => some.length > 0
    && h('span', { class: 'nodes' }, some.map(standby => nodeLabel(standby.node, snapshot, standby.session?.process)));
  const ready = standbys.filter(standby => !standby.obstacle);
  const paused = standbys.filter(standby => standby.obstacle === 'paused');
  const hindered = standbys.filter(standby => standby.obstacle && standby.obstacle !== 'paused');
  return [
    labels(ready),
    !ready.length && !paused.length && toned('warn', election.successors.length ? 'none that is reliable' : 'none'),
    paused.length > 0 && [labels(paused), remark('warn', 'only after the pause')],
    ready.filter(standby => standby.failure).map(({ node, failure }) => remark('soft', `The work of ${node} ${failureText(failure, snapshot.readAt)}`)),
    hindered.map(({ node, obstacle }) => remark('warn', `${node} ${obstacle}`))];
}

function electionRow(election, page) {
  const problem = problemOf(election, page.snapshot);
  const lease = leaseOf(election, page.snapshot, page.freshness);
  const changedAt = election.transitions.at(-1)?.at ?? election.since;
  return {
    tone: problem?.tone,
    cells: [nameCell(election, page), leaderCell(election, problem, page), workCell(election, lease, page), String(election.token ?? ''),
      changedAt && `${durationText(page.freshness.now - Date.parse(changedAt))} ago`, leaseCell(lease),
      !isIdle(election) && successorCell(election, page)],
  };
}

const electionSection = page => tableSection({
  id: 'elections',
  title: 'Elections',
  columns: [['Election', 24], ['Leader', 17], ['Work', 9], ['Token', 7, 'number'], ['Last change', 14], ['Lease left', 12], ['Possible successors', 17]],
  items: page.snapshot.elections,
  total: page.snapshot.totalElections,
  nameOf: election => election.election,
  rowOf: electionRow,
  empty: page.snapshot.totalElections ? 'No election matches the filter.' : 'None.',
}, page);

// Jobs

const JOB_TONES = { succeeded: 'good', failed: 'bad', unfinished: 'warn' };

function jobRow({ election, job }, { freshness: { now } }) {
  const noNextRun = job.removed ? 'removed' : 'unknown';
  return {
    tone: job.problem ? 'warn' : undefined,
    cells: [job.job, election.election, job.last_run ? `${timeText(job.last_run, now)} on ${job.node}` : 'never',
      [toned(JOB_TONES[job.result] ?? 'soft', job.result), job.took_ms !== null && ` after ${preciseDurationText(job.took_ms)}`],
      [job.next_run ? timeText(job.next_run, now) : noNextRun, job.overdue && remark('warn', 'overdue')], String(job.missed_runs)],
  };
}

const jobSection = page => tableSection({
  id: 'jobs',
  title: 'Scheduled jobs',
  columns: [['Job', 24], ['Election', 17], ['Last run', 17], ['Result', 17], ['Next run', 15], ['Missed runs', 10, 'number']],
  items: page.snapshot.jobs,
  nameOf: ({ election, job }) => jobKey(election, job.job),
  rowOf: jobRow,
}, page);

// Shards

const SHARD_PROBLEMS = [['no-owner', 'bad', 'without an owner'], ['no-standby', 'warn', 'without a standby'],
  ['not-as-planned', 'soft', 'not yet with the planned owner']];

function shardRow(group, { snapshot }) {
  const owners = Object.entries(group.owned).map(([node, count]) => h('span', {}, nodeLabel(node, snapshot), `: ${count}`));
  const problems = SHARD_PROBLEMS.map(([problem, tone, text]) => {
    const shards = shardsWith(group, problem);
    const names = shards.slice(0, NAME_LIMIT).join(', ') + (shards.length > NAME_LIMIT ? ', \u2026' : '');
    return shards.length > 0 && h('div', { class: tone }, `${shards.length} ${text}: ${names}`);
  });
  return {
    cells: [group.group, String(group.shards), h('span', { class: 'nodes' }, owners), group.problems.length ? problems : toned('soft', 'none')],
  };
}

const shardSection = page => tableSection({
  id: 'shards',
  title: 'Shards',
  columns: [['Group', 24], ['Shards', 8, 'number'], ['Owners', 30], ['Problems', 38, 'text']],
  items: page.snapshot.shardGroups,
  nameOf: group => group.group,
  rowOf: shardRow,
}, page);

// Voters

const VOTER_STATES = { 'up-to-date': ['good', 'up to date'], 'not-ready': ['bad', 'not ready'], unreachable: ['bad', 'does not answer'] };

function voterRow({ group, voter }, { snapshot }) {
  const isMoving = snapshot.voterGroups.length > 1 || !group.in_use;
  return {
    tone: group.in_use && isVoterDown(voter) ? 'bad' : undefined,
    cells: [voter.name, toned(...VOTER_STATES[voter.state] ?? ['warn', 'unknown']), [voter.detail, isMoving && remark('soft', group.store)]],
  };
}

const voterSection = page => tableSection({
  id: 'voters',
  title: 'Voters',
  columns: [['Voter', 24], ['State', 17], ['Details', 59, 'text']],
  items: page.snapshot.voterGroups.flatMap(group => group.voters.map(voter => ({ group, voter }))),
  nameOf: ({ group, voter }) => `${group.store}/${group.in_use}/${voter.name}`,
  rowOf: voterRow,
  empty: page.snapshot.voterGroups.length > 0 && 'The voters are unknown.',
}, page);

// Directives

function directiveRow({ key, order, elections }, { freshness: { now }, view }) {
  const { shown, button } = limited(idOf(['directives', key]), elections, NAME_LIMIT, view);
  return {
    cells: [h('span', { class: 'nodes' }, shown.map(electionLink), button), orderText(order, now), order.reason, order.by, timeText(order.at, now)],
  };
}

const directiveSection = page => tableSection({
  id: 'directives',
  title: 'Directives of operators',
  columns: [['Election', 24], ['Directive', 22], ['Reason', 27, 'text'], ['Operator', 14], ['Set', 13]],
  items: page.snapshot.orders,
  nameOf: group => group.key,
  rowOf: directiveRow,
  empty: 'None.',
}, page);

// Changes

const CAUSES = { claim: 'claim, because the leader was gone', release: 'release, without a successor', transfer: 'transfer, because the leader stopped' };

function causeText(change) {
  if (change.work_failed) return `${change.cause}, after the work had failed`;
  if (change.cause === 'claim' && !change.from) return 'claim, because there was no leader';
  return CAUSES[change.cause] ?? change.cause;
}

function changeRow({ election, change, at }, { snapshot, freshness }) {
  const leader = node => node ? nodeLabel(node, snapshot) : toned('soft', 'no leader');
  return {
    cells: [election, timeText(at, freshness.now), [leader(change.from), ' \u2192 ', leader(change.leader)], String(change.token),
      Number.isFinite(change.without_leader_ms) && preciseDurationText(change.without_leader_ms),
      [causeText(change), change.by && remark('soft', actorText(change))]],
  };
}

const changeSection = page => tableSection({
  id: 'changes',
  title: 'Recent changes',
  columns: [['Election', 24], ['Time', 10], ['Leader', 17], ['Token', 7, 'number'], ['Without leader', 12, 'number'], ['Cause', 30, 'text']],
  items: page.snapshot.changes.slice(0, CHANGE_LIMIT),
  nameOf: ({ election, change }) => `${election}/${change.token}/${change.cause}`,
  rowOf: changeRow,
  empty: 'None.',
}, page);
