// Leaderships as bars, one lane for each election.
'use strict';

const LANE_LIMIT = 20;
/** A record can contain any time, and each step of the axis is drawn. */
const LONGEST_PERIOD = 365 * DAY;
/** The period 0 is one that shows the last few changes. */
const PERIODS = [[0, 'last changes'], [5 * MINUTE, '5 minutes'], [30 * MINUTE, '30 minutes'], [3 * HOUR, '3 hours'],
  [DAY, '24 hours'], [7 * DAY, '7 days'], [30 * DAY, '30 days'], [LONGEST_PERIOD, '1 year']];
const LAST_CHANGES = 6;
const STEPS = [5 * SECOND, 15 * SECOND, 30 * SECOND, MINUTE, 5 * MINUTE, 10 * MINUTE, 30 * MINUTE, HOUR, 3 * HOUR, 6 * HOUR,
  DAY, 2 * DAY, 7 * DAY, 30 * DAY, 90 * DAY];
// In pixels.
const STEP_WIDTH = 90, CHARACTER_WIDTH = 9, BAR_HEIGHT = 24;

/** The time axis, which ends now. `x` gives the position of a time in pixels. */
function axisOf({ snapshot, freshness: { now }, view }) {
  const oldest = snapshot.changes.slice(0, LAST_CHANGES).at(-1)?.at ?? now;
  const span = view.period || Math.min(LONGEST_PERIOD, Math.max(MINUTE, 1.15 * (now - oldest)));
  const start = now - span, width = view.laneWidth;
  const step = STEPS.find(each => span / each <= width / STEP_WIDTH) ?? STEPS.at(-1);
  const zone = new Date(now).getTimezoneOffset() * MINUTE;
  const ticks = [];
  for (let time = Math.ceil((start - zone) / step) * step + zone; time <= now; time += step) ticks.push(time);
  return { start, width, step, ticks, x: time => Math.round(width * Math.min(1, Math.max(0, (time - start) / span))) };
}

function tickText(time, step) {
  if (step >= DAY) return dayText(new Date(time)).slice(5);
  return step < MINUTE ? secondText(new Date(time)) : minuteText(new Date(time));
}

/** How a period is drawn, as `{ style, label, title }`. */
function lookOf({ kind, node, token, from, to }, { snapshot, freshness: { now } }) {
  switch (kind) {
    case 'led': return { style: colourOf(node, snapshot), label: node, title: `${node}, token ${token}, since ${timeText(from, now)}` };
    case 'earlier': return { style: `${colourOf(node, snapshot)} earlier`, label: node, title: `${node} led until ${timeText(to, now)}` };
    case 'failed': return { style: kind, label: `${node} failed`, title: `${node}: its work failed` };
    case 'gap': return { style: kind, label: 'no leader', title: to > from ? `no leader for ${preciseDurationText(to - from)}` : 'no leader' };
    default: return { style: 'unread', label: 'unknown', title: `not read since ${timeText(from, now)}` };
  }
}

/** Keeps the end of a label that is too long, because that is where the names of pods and hosts differ. */
function fitted(label, width) {
  const room = Math.floor(width / CHARACTER_WIDTH) - 1;
  if (label.length <= room) return label;
  return room >= 10 ? '\u2026' + label.slice(1 - room) : '';
}

function bar(period, axis, page) {
  const { style, label, title } = lookOf(period, page);
  // The shortest period is still visible, also at the right edge.
  const width = Math.max(period.kind === 'failed' ? 6 : 3, axis.x(period.to) - axis.x(period.from));
  const x = Math.min(axis.x(period.from), axis.width - width);
  return h('g', { class: style }, h('title', {}, title), h('rect', { x, width, height: BAR_HEIGHT, rx: Math.min(3, width / 2) }),
    h('text', { x: x + width / 2, y: 17 }, fitted(label, width)));
}

/** The name is HTML beside the drawing, so that a long one wraps and loses no part. */
function lane(election, axis, page) {
  const { snapshot, freshness } = page;
  const periods = periodsOf(election, snapshot);
  if (!freshness.isCurrent) periods.push({ kind: 'unread', from: snapshot.readAt, to: freshness.now });
  return h('div', { class: 'lane', key: election.election }, h('span', {}, election.election),
    h('svg', { height: BAR_HEIGHT, 'aria-hidden': 'true' },
      axis.ticks.map(time => h('line', { x1: axis.x(time), x2: axis.x(time), y2: BAR_HEIGHT })),
      periods.filter(period => period.to >= axis.start).map(period => bar(period, axis, page))));
}

function tickLabels(axis) {
  const fits = time => axis.x(time) >= STEP_WIDTH / 3 && axis.x(time) <= axis.width - STEP_WIDTH / 3;
  return h('div', { class: 'lane' }, h('span', {}), h('svg', { id: 'axis', height: 18, 'aria-hidden': 'true' },
    axis.ticks.filter(fits).map(time => h('text', { x: axis.x(time), y: 13 }, tickText(time, axis.step)))));
}

function timelineSection(page) {
  const { snapshot, view } = page;
  const elections = snapshot.elections.filter(election => !isIdle(election) || election.idle === 'between-runs');
  if (!elections.length) return null;
  const { shown, button } = limited('timeline', elections, LANE_LIMIT, view);
  const axis = axisOf(page);
  const options = PERIODS.map(([value, label]) => h('option', { value, selected: value === view.period ? '' : undefined }, label));
  const key = (style, text) => h('span', { class: `node ${style}` }, h('span', {}, text));
  return section('timeline', 'Leaders over time', page,
    [shownText(shown.length, elections.length), button, h('label', {}, 'Period', h('select', { id: 'period' }, options))],
    h('div', { class: 'chart', role: 'img', 'aria-label': 'Leaders over time. The table of recent changes contains the same data.' },
      shown.map(election => lane(election, axis, page)), tickLabels(axis)),
    h('p', { class: 'legend nodes' }, nodesOf(shown).map(node => nodeLabel(node, snapshot)), key('bad', 'no leader'), key('failed', 'work failed')));
}
