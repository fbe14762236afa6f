// What is wrong in a status document, worst first.
'use strict';

const kindOfProblem = (tone, noun, phrase) => ({ tone, title: count => `${counted(count, noun)} ${phrase}`.trim() });

/** In the order of their severity, which is the order of the banner, the list of problems and the elections. */
const PROBLEMS = {
  noLeader: kindOfProblem('bad', 'election', 'without a leader'),
  noOwner: kindOfProblem('bad', 'shard', 'without an owner'),
  heldUp: kindOfProblem('bad', 'handover', 'held up'),
  unreadable: kindOfProblem('bad', 'unreadable record', ''),
  votersDown: kindOfProblem('bad', 'voter', 'out of service'),
  checkingLeader: kindOfProblem('warn', 'election', 'whose leader is being checked'),
  checkingOwner: kindOfProblem('warn', 'shard', 'whose owner is being checked'),
  refusedWrites: kindOfProblem('warn', 'late write', 'refused by the fence'),
  workFailed: kindOfProblem('warn', 'failure', 'of work'),
  takesOver: kindOfProblem('warn', 'election', 'with a new leader taking over'),
  workStopping: kindOfProblem('warn', 'election', 'whose work is stopping'),
  workStarting: kindOfProblem('warn', 'election', 'whose work is starting'),
  shardStarting: kindOfProblem('warn', 'shard', 'still starting'),
  job: kindOfProblem('warn', 'job', 'in trouble'),
  paused: kindOfProblem('warn', 'paused election', ''),
  noReliableSuccessor: kindOfProblem('warn', 'election', 'without a reliable successor'),
  noSuccessor: kindOfProblem('warn', 'election', 'without a successor'),
  noStandby: kindOfProblem('warn', 'shard', 'without a standby'),
  votersUnknown: kindOfProblem('warn', 'voter group', 'in an unknown state'),
};

/** The worst of an election's problems with its leader and its successors, or null. */
function problemOf(election, { readAt, checking }) {
  if (isIdle(election)) return null;
  if (election.leader_state === 'silent' && checking) return PROBLEMS.checkingLeader;
  if (!isLed(election)) return PROBLEMS.noLeader;
  if (election.leader_state === 'takes-over') return PROBLEMS.takesOver;
  if (election.held_up_by) return PROBLEMS.heldUp;
  if (election.work === 'stopping') return PROBLEMS.workStopping;
  if (election.work === 'starting') return PROBLEMS.workStarting;
  if (isPaused(election, readAt)) return PROBLEMS.paused;
  if (election.on_demand || election.candidates.some(candidate => canFollow(election, candidate))) return null;
  return election.successors.length ? PROBLEMS.noReliableSuccessor : PROBLEMS.noSuccessor;
}

// A finding is one case of a problem: `{ kind, name, place, detail, count }`. Its `place` is the row or section that shows
// more, as `[section, name]`. The `count` is 1 unless it says otherwise. The filter tests its `name` and its `owner`, a job's
// election, and never hides a finding that `concernsAll`.

function* findingsOfElection(election, snapshot) {
  const about = { name: election.election, place: ['elections', election.election] };
  const kind = problemOf(election, snapshot);
  if (kind) yield { ...about, kind, detail: kind === PROBLEMS.heldUp ? heldUpText(election) : '' };
  yield* failuresOfWork(election, about, snapshot);
  for (const { node, session } of election.candidates) {
    const count = session?.refused_writes?.[election.election];
    if (count > 0) yield { ...about, kind: PROBLEMS.refusedWrites, count, detail: `${node} tried to write after another node had taken over` };
  }
  for (const { job, problem } of jobsOf(election)) {
    if (problem) yield { kind: PROBLEMS.job, name: job, owner: election.election, place: ['jobs', jobKey(election, job)], detail: problem };
  }
}

const jobsOf = election => isIdle(election) ? [] : election.jobs ?? [];
const jobKey = (election, job) => `${election.election}/${job}`;
const heldUpText = election => `waits for ${election.held_up_by} on ${election.leader.node}`;

const failuresOfWork = (election, about, { readAt }) => election.candidates
  .filter(candidate => candidate.failure?.wait_until)
  .map(({ node, failure }) => ({ ...about, kind: PROBLEMS.workFailed, detail: `on ${node}, ${failureText(failure, readAt)}` }));

function* findingsOfShard(shard, snapshot) {
  const about = { name: shard.election, place: ['shards'] };
  if (shard.held_up_by) yield { ...about, kind: PROBLEMS.heldUp, detail: heldUpText(shard) };
  if (shard.work === 'starting') yield { ...about, kind: PROBLEMS.shardStarting };
  yield* failuresOfWork(shard, about, snapshot);
}

const shardsWith = (group, problem) => group.problems.filter(each => each.problem === problem).map(each => each.shard);

function* findingsOfShardGroup(group, { checking }) {
  const kinds = { 'no-owner': checking ? PROBLEMS.checkingOwner : PROBLEMS.noOwner, 'no-standby': PROBLEMS.noStandby };
  for (const [problem, kind] of Object.entries(kinds)) {
    const count = shardsWith(group, problem).length;
    if (count) yield { kind, name: group.group, place: ['shards', group.group], count, detail: `${count} of ${group.shards}` };
  }
}

const isVoterDown = voter => voter.state === 'not-ready' || voter.state === 'unreachable';

function* findingsOfVoters(group) {
  if (!group.in_use) return;
  const about = { name: group.store, place: ['voters'], detail: group.summary, concernsAll: true };
  const count = group.voters.filter(isVoterDown).length;
  if (count) yield { ...about, kind: PROBLEMS.votersDown, count };
  else if (!group.voters.length || group.voters.some(voter => voter.state !== 'up-to-date')) yield { ...about, kind: PROBLEMS.votersUnknown };
}

function* findingsOf(status, snapshot) {
  for (const election of status.elections) yield* findingsOfElection(election, snapshot);
  for (const shard of status.troubled_shards ?? []) yield* findingsOfShard(shard, snapshot);
  for (const group of status.shard_groups ?? []) yield* findingsOfShardGroup(group, snapshot);
  for (const group of status.voter_groups ?? []) yield* findingsOfVoters(group);
  for (const { record, problem } of status.unreadable ?? []) {
    yield { kind: PROBLEMS.unreadable, name: record, detail: problem, concernsAll: true };
  }
}

/** Groups findings by their kind, worst first, as `{ id, tone, title, count, findings }`. */
function groupFindings(findings) {
  const byKind = Map.groupBy(findings, finding => finding.kind);
  return Object.entries(PROBLEMS).filter(([, kind]) => byKind.has(kind)).map(([id, kind]) => {
    const count = byKind.get(kind).reduce((sum, finding) => sum + (finding.count ?? 1), 0);
    return { id, tone: kind.tone, title: kind.title(count), count, findings: byKind.get(kind) };
  });
}

/** Elections with problems come first, and idle ones last. Otherwise they keep their order. */
function worstFirst(elections, problems) {
  const ranks = new Map();
  problems.forEach(({ findings }, rank) => {
    for (const { place } of findings) if (place?.[0] === 'elections' && !ranks.has(place[1])) ranks.set(place[1], rank);
  });
  const rankOf = election => ranks.get(election.election) ?? problems.length + (isIdle(election) ? 1 : 0);
  return elections.toSorted((a, b) => rankOf(a) - rankOf(b));
}

/** Everything that follows from one answer of the node, whatever its age. */
function snapshotOf({ node, status, checking }) {
  const basis = { readAt: Date.parse(status.read_at), checking };
  const problems = groupFindings(findingsOf(status, basis));
  return {
    ...basis,
    node,
    namespace: status.namespace,
    provider: status.provider,
    problems,
    elections: worstFirst(status.elections, problems),
    totalElections: status.elections.length,
    shardGroups: status.shard_groups ?? [],
    voterGroups: status.voter_groups ?? [],
    jobs: status.elections.flatMap(election => jobsOf(election).map(job => ({ election, job })))
      .sort((a, b) => Boolean(b.job.problem) - Boolean(a.job.problem)),
    nodeNumbers: new Map(nodesOf(status.elections).map((name, index) => [name, index])),
  };
}

/** The part of a snapshot whose names contain the filter. What concerns all elections stays. */
function filtered(snapshot, filter) {
  const wanted = filter.trim().toLowerCase();
  const matches = (...names) => names.some(name => name?.toLowerCase().includes(wanted));
  const elections = snapshot.elections.filter(election => matches(election.election));
  return {
    ...snapshot,
    elections,
    problems: groupFindings(snapshot.problems.flatMap(problem => problem.findings)
      .filter(finding => finding.concernsAll || matches(finding.name, finding.owner))),
    shardGroups: snapshot.shardGroups.filter(group => matches(group.group)),
    jobs: snapshot.jobs.filter(({ election, job }) => matches(election.election, job.job)),
    orders: groupOrders(elections),
    changes: changesOf(elections),
  };
}

function allIsWellText(elections) {
  if (elections.some(election => isIdle(election) || election.on_demand)) return 'Every election that needs a leader has one.';
  if (elections.length === 1) return 'The election has a leader and a successor.';
  return `All ${numberText(elections.length)} elections have a leader and a successor.`;
}

/** What the banner says about a snapshot without problems. All is well only while every leader's lease is known to run. */
function verdictWithoutProblems(snapshot, freshness) {
  if (!snapshot.elections.length) return { tone: 'warn', text: 'This namespace has no elections. Check its name, or start a node.' };
  if (!freshness.isCurrent) return { tone: 'unknown', text: 'The last read found no problem.' };
  if (snapshot.elections.some(election => leaseOf(election, snapshot, freshness).state === 'unknown')) {
    return { tone: 'unknown', text: 'A lease may have expired since the last read, which found no problem.' };
  }
  return { tone: 'good', text: allIsWellText(snapshot.elections) };
}
