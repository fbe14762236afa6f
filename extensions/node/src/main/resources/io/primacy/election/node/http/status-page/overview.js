// The first screen: the banner, which counts what is wrong, and the list of problems, which names it.
'use strict';

/** The banner stays in view, so it must stay small on a phone. */
const BANNER_PROBLEM_LIMIT = 3;
const FINDING_LIMIT = 3;

function problemCounts(problems, limit) {
  const rest = problems.slice(limit).reduce((sum, problem) => sum + problem.count, 0);
  const links = problems.slice(0, limit).map(problem => linkTo(['problems', problem.id], problem.title));
  if (rest) links.push(linkTo(['problems'], counted(rest, 'more problem')));
  return links.map((link, i) => [i > 0 && ' \u00b7 ', link]);
}

/** The banner as `{ tone, lines }`. It describes the whole namespace, whatever the filter. */
function bannerOf(snapshot, freshness) {
  const { doubt } = freshness;
  if (!snapshot) return { tone: doubt.tone, lines: h('p', {}, doubt.text) };
  const { problems } = snapshot;
  const counts = doubt ? ['The last read found ', problemCounts(problems, 1)] : problemCounts(problems, BANNER_PROBLEM_LIMIT);
  const verdict = problems.length ? { tone: problems[0].tone, text: counts } : verdictWithoutProblems(snapshot, freshness);
  return {
    tone: doubt && verdict.tone !== 'bad' ? doubt.tone : verdict.tone,
    lines: [
      doubt && h('p', {}, doubt.text, ' The present leaders are unknown.'),
      h('p', { key: 'findings', class: doubt ? 'past' : undefined }, verdict.text)],
  };
}

function ageText({ age, isLive }) {
  if (age === null) return 'No data yet';
  if (isLive) return `Live, data is ${secondsText(age)} old`;
  return `Data is ${durationText(Math.round(age / SECOND) * SECOND)} old`;
}

function findingItem({ name, place, detail }) {
  return h('li', { key: name, class: detail ? 'detailed' : undefined }, place ? linkTo(place, name) : name, detail && toned('soft', `: ${detail}`));
}

function problemItem({ id, tone, title, findings }, view) {
  const itemId = idOf(['problems', id]);
  const { shown, button } = limited(itemId, findings, FINDING_LIMIT, view);
  return h('li', { id: itemId, tabindex: -1, 'data-tone': tone },
    h('strong', { class: tone }, title), h('ul', {}, shown.map(findingItem), button && h('li', {}, button)));
}

function problemSection(page) {
  const { snapshot: { problems }, view } = page;
  return problems.length > 0 && section('problems', 'Problems', page, view.filter.trim() && 'Filtered by name',
    h('ol', {}, problems.map(problem => problemItem(problem, view))));
}
