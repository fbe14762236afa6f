// Describes elements as plain objects, and changes the document only where it differs from the description.
// Elements thus outlive an update, and with them the keyboard's focus, selected text and an open menu.
// Names and reasons come from other machines. They only ever become text nodes and attribute values, never HTML.
'use strict';

const SVG_TAGS = new Set(['svg', 'g', 'rect', 'line', 'text', 'title']);
/** The description that each element was last made to match. */
const descriptions = new WeakMap();

/**
 * Describes an element. An `id` or a `key` identifies it among its siblings when their order changes.
 * Children are descriptions, strings and arrays of them. Falsy children and undefined attributes are left out.
 */
const h = (tag, attributes, ...children) => ({ tag, attributes, children: childList(children) });

/** Like `flat` and `filter`, which take several times as long for a table of 1,000 rows. */
function childList(children, list = []) {
  for (const child of children) {
    if (Array.isArray(child)) childList(child, list);
    else if (child) list.push(child);
  }
  return list;
}

/** Makes the children of an element match the descriptions. */
function show(parent, ...children) {
  const focusAndAncestors = [];
  for (let each = document.activeElement; parent.contains(each); each = each.parentElement) focusAndAncestors.push(each);
  patchChildren(parent, childList(children));
  // An element loses the focus when it moves. If it is gone, its row or section gets the focus.
  const heir = focusAndAncestors.find(each => each.isConnected && each.matches('a, button, select, [tabindex]'));
  if (heir && heir !== document.activeElement) heir.focus({ preventScroll: true });
}

const identityOf = description => description.tag ? `${description.tag} ${description.attributes.id ?? description.attributes.key ?? ''}` : '#text';

function patchChildren(parent, children) {
  const nodes = matchingNodes(parent, children);
  let next = parent.firstChild;
  children.forEach((child, index) => {
    const node = nodes[index] ?? createNode(child);
    if (child.tag) patchElement(node, child);
    else if (node.data !== child) node.data = child;
    if (node === next) next = next.nextSibling;
    else parent.insertBefore(node, next);
  });
}

/** Finds the existing node, if any, for each description, and removes the other nodes. */
function matchingNodes(parent, children) {
  const existing = [];
  for (let node = parent.firstChild; node; node = node.nextSibling) existing.push(node);
  const identityOfNode = node => descriptions.has(node) ? identityOf(descriptions.get(node)) : node.nodeName;
  if (existing.length === children.length && existing.every((node, i) => identityOfNode(node) === identityOf(children[i]))) return existing;
  const unused = Map.groupBy(existing, identityOfNode);
  const nodes = children.map(child => unused.get(identityOf(child))?.shift());
  for (const node of [...unused.values()].flat()) node.remove();
  return nodes;
}

function createNode(child) {
  if (!child.tag) return document.createTextNode(child);
  return SVG_TAGS.has(child.tag) ? document.createElementNS('http://www.w3.org/2000/svg', child.tag) : document.createElement(child.tag);
}

function patchElement(element, description) {
  const before = descriptions.get(element)?.attributes ?? {}, after = description.attributes;
  for (const name in before) if (after[name] === undefined && before[name] !== undefined) element.removeAttribute(name);
  for (const name in after) {
    if (name === 'key' || after[name] === undefined || after[name] === before[name]) continue;
    // The Content Security Policy forbids the attribute `style`, but not the property.
    if (name === 'style') element.style.cssText = after[name];
    else element.setAttribute(name, after[name]);
  }
  descriptions.set(element, description);
  patchChildren(element, description.children);
}
