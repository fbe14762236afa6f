// Holds the page's state, asks the node, draws, and reacts to the operator.
'use strict';

const REQUEST_LIMIT = 5 * SECOND;
/** How often the banner is drawn. The sections cost more, so they wait for a change, or for at least a second. */
const TICK = SECOND / 4;
/** The sections rest this many times as long as they took to draw, so that a slow device stays responsive. */
const REST_FACTOR = 5;

const byId = id => document.getElementById(id);
const instant = () => ({ monotonic: performance.now(), wall: Date.now() });

let contact = NO_CONTACT;
/** The snapshot of `contact.data`, and the part of it that passes the filter. */
let snapshot = null, visible = null;
/** When the sections were last drawn, how long they then rest, and whether the data was current then. */
let drawn = null;
/** What the operator has chosen. The `target` is the id that a link has led to. */
const view = { filter: '', period: 0, expanded: new Set(), target: '', laneWidth: 600 };

// Drawing

function drawBanner(freshness) {
  const { tone, lines } = bannerOf(snapshot, freshness);
  // Without this class, the style sheet has no green. A hidden tab loses it, because the browser shows the last picture
  // of a tab for a moment when the operator returns.
  document.documentElement.classList.toggle('current', freshness.isCurrent && !document.hidden);
  byId('banner').dataset.tone = tone;
  show(byId('summary'), lines);
  show(byId('age'), ageText(freshness));
  byId('age').classList.toggle('live', freshness.isLive);
  const warning = tone === 'bad' || tone === 'warn' ? '\u26a0 ' : '';
  const title = `${document.hidden ? '(not updated) ' : warning}${snapshot ? `${snapshot.namespace} \u2013 ` : ''}Primacy`;
  if (document.title !== title) document.title = title;
}

function drawSections(freshness) {
  const page = { snapshot: visible, freshness, view };
  show(byId('title'), `Elections in ${snapshot.namespace}`);
  show(byId('content'), [problemSection, electionSection, jobSection, shardSection, voterSection, timelineSection, directiveSection, changeSection]
    .map(sectionOf => sectionOf(page)));
  show(byId('footer'), `Read by ${snapshot.node} from the store (${snapshot.provider}). Times are in the time zone of this browser. As JSON: `,
    h('a', { href: 'cluster' }, 'cluster'), '.');
}

function draw() {
  const now = instant();
  const freshness = freshnessOf(contact, now, TICK);
  drawBanner(freshness);
  if (!snapshot || document.hidden) return;
  if (drawn && drawn.wasCurrent === freshness.isCurrent && elapsed(drawn.at, now) < drawn.rest) return;
  drawSections(freshness);
  // The width of the timeline is known only once it is on the page.
  const laneWidth = byId('axis')?.clientWidth ?? view.laneWidth;
  if (laneWidth !== view.laneWidth) {
    view.laneWidth = laneWidth;
    drawSections(freshness);
  }
  const end = instant();
  drawn = { at: end, rest: Math.max(SECOND, REST_FACTOR * elapsed(now, end)), wasCurrent: freshness.isCurrent };
}

function redraw() {
  drawn = null;
  draw();
}

// Asking

/** Returns what the page knows after one more request. */
async function ask() {
  const askedAt = instant();
  try {
    const response = await fetch('cluster', { cache: 'no-store', signal: AbortSignal.timeout(REQUEST_LIMIT) });
    if (!response.ok) return afterFailure(contact, `does not answer (HTTP status ${response.status})`);
    return afterAnswer(contact, await response.json(), askedAt);
  } catch (error) {
    return afterFailure(contact, error instanceof SyntaxError ? 'does not answer with JSON' : 'does not answer');
  }
}

async function update() {
  const isFirst = !snapshot;
  const next = await ask();
  if (next.data !== contact.data) {
    snapshot = snapshotOf(next.data);
    visible = filtered(snapshot, view.filter);
  }
  const isNewRead = next.data?.status.read_at !== contact.data?.status.read_at;
  contact = next;
  if (isNewRead) redraw();
  else draw();
  if (isFirst && snapshot && location.hash) reveal(location.hash.slice(1));
}

/** A hidden tab asks nothing, so that a node that nobody looks at need not read the store. */
async function poll() {
  if (document.hidden) return document.addEventListener('visibilitychange', poll, { once: true });
  try {
    await update();
  } catch (error) {
    contact = afterFailure(contact, 'has sent data that this page cannot show');
    reportError(error);
  }
  setTimeout(poll, pauseBeforeNextRequest(contact));
}

// The operator's actions

function setFilter(filter) {
  view.filter = byId('filter').value = filter;
  if (snapshot) visible = filtered(snapshot, filter);
  redraw();
}

/** Brings a row or section into view, even if a limit or the filter hides it. */
function reveal(id) {
  view.target = id;
  redraw();
  if (!byId(id)) setFilter('');
  byId(id)?.scrollIntoView();
  byId(id)?.focus({ preventScroll: true });
}

document.addEventListener('click', ({ target }) => {
  const list = target.closest('[data-expands]')?.dataset.expands;
  if (list) {
    if (!view.expanded.delete(list)) view.expanded.add(list);
    redraw();
  }
  const link = target.closest('a[href^="#"]');
  if (link) reveal(link.hash.slice(1));
});
document.addEventListener('change', ({ target }) => {
  if (target.id !== 'period') return;
  view.period = Number(target.value);
  redraw();
});
byId('filter').addEventListener('input', ({ target }) => setFilter(target.value));
document.addEventListener('visibilitychange', redraw);
window.addEventListener('resize', redraw);

// The banner must not cover the row that a link or the Tab key leads to.
new ResizeObserver(() => { document.documentElement.style.scrollPaddingTop = `${byId('banner').offsetHeight + 16}px`; }).observe(byId('banner'));

setInterval(draw, TICK);
draw();
poll();
