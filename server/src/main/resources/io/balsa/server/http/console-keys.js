// The list of keys, as folders.
/* global CONTROL_CHARACTERS, Part, element, newKey, openKey, printable */
/* exported SAGA_PREFIX, bytesOf, hex, isText, keyList, mayWrite, previewOf */
'use strict';

const DELIMITER = '/';
// Balsa keeps its records of sagas there.
const SAGA_PREFIX = 'saga/';
const PREVIEW_BYTES = 16;
const PREVIEW_LINES = 2;

// The permissions of the user. They only decide what the page offers: the cluster checks each request.
let rights = [];
// The parameter "after" of each page up to the current one.
let pageStarts = [''];
let nextPageStart;

function prefixesFor(...wanted) {
  return rights.filter(({right}) => right === 'administer' || wanted.includes(right)).map(({prefix}) => prefix);
}

function mayWrite(name) {
  return prefixesFor('write').some(prefix => name.startsWith(prefix));
}

function isText({value}) {
  return value !== undefined && !CONTROL_CHARACTERS.test(value);
}

function bytesOf({value, valueBase64}) {
  return value === undefined ? Uint8Array.from(atob(valueBase64), byte => byte.charCodeAt(0)) : new TextEncoder().encode(value);
}

function hex(bytes) {
  return [...bytes].map(byte => byte.toString(16).padStart(2, '0')).join(' ');
}

// The cell for the start of a listed value.
function previewOf(key) {
  if (key.valueBytes === 0) return {text: 'empty', style: 'muted'};
  if (!isText(key)) {
    return {text: `binary: ${hex(bytesOf(key).slice(0, PREVIEW_BYTES))}${key.valueBytes > PREVIEW_BYTES ? ' …' : ''}`, style: 'muted'};
  }
  const lines = key.value.trimEnd().split('\n');
  return {text: lines.slice(0, PREVIEW_LINES).join('\n') + (key.truncated || lines.length > PREVIEW_LINES ? '…' : ''), style: 'value'};
}

// A user who may not list a prefix sees the prefixes below it that they may read. Without any, the cluster explains what is missing.
async function readFolder(read, prefix) {
  const readable = [...new Set(prefixesFor('read', 'write'))].sort();
  const below = readable.filter(other => other.startsWith(prefix));
  if (below.length > 0 && !readable.some(other => prefix.startsWith(other))) return {keys: [], folders: below, more: false};
  const after = encodeURIComponent(pageStarts.at(-1));
  return read(`/v1/keys?prefix=${encodeURIComponent(prefix)}&delimiter=${DELIMITER}&after=${after}&consistency=local`);
}

const keyList = new Part('keys', async (read, part) => {
  // If this fails, so does the list, with a more useful reason.
  rights = await read('/v1/user').then(user => user.rights, () => rights);
  const prefix = element('keys-prefix').value;
  const folder = prefix.slice(0, prefix.lastIndexOf(DELIMITER) + 1);
  showPath(folder);
  for (const id of ['keys-previous', 'keys-next', 'keys-new']) element(id).disabled = false;
  element('keys-new').hidden = prefixesFor('write').length === 0;
  const found = await readFolder(read, prefix).catch(failure => {
    for (const id of ['keys-previous', 'keys-next', 'keys-new']) element(id).disabled = true;
    throw failure;
  });
  const relative = name => name.slice(folder.length) || name;
  const folders = found.folders.filter(name => name !== SAGA_PREFIX);
  part.fill([
    ...folders.map(name => ({
      key: `folder ${name}`,
      cells: [{text: relative(name), action: () => openFolder(name)}, {text: 'folder', style: 'muted'}, '', ''],
    })),
    ...found.keys.map(key => ({
      key: `key ${key.key}`,
      cells: [
        {text: relative(key.key), action: event => openKey(key.key, event.target)}, previewOf(key), key.valueBytes,
        {text: String(key.revision), style: 'number'},
      ],
    })),
  ]);
  nextPageStart = found.last;
  element('keys-next').hidden = !found.more;
  element('keys-previous').hidden = pageStarts.length === 1;
  if (folders.length < found.folders.length) part.note(`Balsa's own records are hidden. Type ${SAGA_PREFIX} to see them.`);
  else part.note(!part.isEmpty() ? '' : prefix === '' ? 'There are no keys.' : 'There are no keys with this prefix.');
});

function showPath(folder) {
  const path = element('keys-path');
  if (path.dataset.folder === folder) return;
  path.dataset.folder = folder;
  const names = folder.split(DELIMITER).slice(0, -1).map(name => name + DELIMITER);
  path.hidden = folder === '';
  path.replaceChildren(...['All keys', ...names].map((name, depth) => {
    const button = document.createElement('button');
    button.type = 'button';
    button.textContent = printable(name);
    button.addEventListener('click', () => openFolder(names.slice(0, depth).join('')));
    return button;
  }));
}

function openFolder(prefix) {
  element('keys-prefix').value = prefix;
  turnTo(['']);
}

function turnTo(starts) {
  pageStarts = starts;
  // The button that had the focus may go.
  element('keys-title').focus();
  keyList.refresh();
}

element('keys-prefix').addEventListener('input', () => {
  pageStarts = [''];
  keyList.refreshAfterTyping();
});
element('keys-prefix').form.addEventListener('submit', event => event.preventDefault());
element('keys-next').addEventListener('click', () => {
  if (nextPageStart !== pageStarts.at(-1)) turnTo([...pageStarts, nextPageStart]);
});
element('keys-previous').addEventListener('click', () => turnTo(pageStarts.length > 1 ? pageStarts.slice(0, -1) : ['']));
element('keys-new').addEventListener('click', event => newKey(element('keys-prefix').value, event.target));
