// The parts that the sections share. A `page` is all that a section is drawn from: `{ snapshot, freshness, view }`.
// The snapshot is already filtered, and the view holds what the operator has chosen.
'use strict';

const NODE_COLOURS = 6;
const ROW_LIMIT = 100;

/** The id of a section, or of the row with a name in it. */
const idOf = ([section, name]) => name === undefined ? section : `${section}/${encodeURIComponent(name)}`;
const linkTo = (place, ...content) => h('a', { href: '#' + idOf(place), key: idOf(place) }, content);
const electionLink = name => linkTo(['elections', name], name);

const toned = (tone, ...content) => h('span', { class: tone }, content);
/** A small line below the main content of a cell. */
const remark = (tone, ...content) => h('span', { class: `remark ${tone}` }, content);

const colourOf = (node, snapshot) => 'n' + (snapshot.nodeNumbers.get(node) ?? 0) % NODE_COLOURS;
const nodeLabel = (node, snapshot, process) => h('span', { class: `node ${colourOf(node, snapshot)}`, title: process }, h('span', {}, node));

/** Cuts a list to a limit, unless the operator has expanded it with the button, which is null for a short list. */
function limited(id, items, limit, view) {
  if (items.length <= limit) return { shown: items, button: null };
  const isExpanded = view.expanded.has(id);
  const button = h('button', { type: 'button', 'data-expands': id, 'aria-expanded': String(isExpanded) },
    isExpanded ? 'Show fewer' : `Show all ${numberText(items.length)}`);
  return { shown: isExpanded ? items : items.slice(0, limit), button };
}

/** Says that a section leaves something out. */
const shownText = (shown, total) => shown < total ? `Showing ${numberText(shown)} of ${numberText(total)}` : '';

/** A section, with `tools` beside its title. While the data is not current, it says which time it describes. */
function section(id, title, { snapshot, freshness }, tools, ...content) {
  const asOf = !freshness.isCurrent && toned('as-of', `as of ${timeText(snapshot.readAt, freshness.now)}`);
  return h('section', { id, tabindex: -1, 'aria-label': title },
    h('header', {}, h('h2', {}, title), asOf, h('div', { class: 'tools' }, tools)), content);
}

/**
 * A section with a table.
 *
 * @param columns `[title, percent of the width, class]` for each
 * @param nameOf gives an item's name, which is unique in the section
 * @param rowOf turns an item into `{ tone, cells }`
 * @param total the number of items without the filter
 * @param empty what to say if there are no items. Without it, the section is then left out
 */
function tableSection({ id, title, columns, items, nameOf, rowOf, total = items.length, empty }, page) {
  if (!items.length) return empty && section(id, title, page, shownText(0, total), h('p', { class: 'none' }, empty));
  const rowId = item => idOf([id, nameOf(item)]);
  const { shown: first, button } = limited(id, items, ROW_LIMIT, page.view);
  // The row that a link has led to is shown even if it is beyond the limit.
  const shown = [...first, ...items.slice(first.length).filter(item => rowId(item) === page.view.target)];
  const heads = columns.map(([text, width, style]) => h('th', { scope: 'col', role: 'columnheader', class: style, style: `width: ${width}%` }, text));
  const rows = shown.map(item => tableRow(rowId(item), columns, rowOf(item, page), page.view));
  // On a phone, the table is laid out as cards. The explicit roles keep it a table for screen readers.
  return section(id, title, page, [shownText(shown.length, total), button],
    h('table', { role: 'table' }, h('thead', { role: 'rowgroup' }, h('tr', { role: 'row' }, heads)), h('tbody', { role: 'rowgroup' }, rows)),
    shown.length < items.length && h('p', { class: 'rest' }, `${numberText(items.length - shown.length)} more not shown.`, button));
}

function tableRow(id, columns, { tone, cells }, view) {
  return h('tr', { id, role: 'row', tabindex: -1, 'data-tone': tone, 'aria-current': id === view.target ? 'true' : undefined },
    cells.map((content, i) => i === 0
      ? h('th', { scope: 'row', role: 'rowheader' }, content)
      : h('td', { role: 'cell', class: columns[i][2], 'data-column': columns[i][0] }, content)));
}
