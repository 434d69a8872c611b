// The list of keys, as folders.
/* global CONTROL_CHARACTERS, List, SAGA_PREFIX, Source, abridged, cluster, element, keyPanel, newKey, pathOf, prefixesFor, printable */
/* exported mayWrite */
'use strict';

const DELIMITER = '/';
const PREVIEW_BYTES = 16;
const PREVIEW_LINES = 2;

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

function folderOf(prefix) {
  return prefix.slice(0, prefix.lastIndexOf(DELIMITER) + 1);
}

function folderRows(prefix, folders, keys) {
  const folder = folderOf(prefix);
  const relative = name => name.slice(folder.length) || name;
  return [
    ...folders.map(name => ({
      key: `folder ${name}`,
      cells: [{text: relative(name), action: () => keyList.showPrefix(name)}, {text: 'folder', style: 'muted'}, '', ''],
    })),
    ...keys.map(key => ({
      key: `key ${key.key}`,
      cells: [
        {text: relative(key.key), action: event => keyPanel.open([key.key], event.target)}, previewOf(key), key.valueBytes,
        {text: String(key.revision), style: 'number'},
      ],
    })),
  ];
}

const keyList = new List('keys', Source.REPLICA, {
  what: 'keys',
  none: 'There are no keys.',
  readable: () => prefixesFor('read', 'write'),
  onFilter: ({prefix}) => showPath(folderOf(prefix)),
  // A user who may not list a prefix sees the prefixes below it that they may read.
  outside({prefix}) {
    const rows = folderRows(prefix, prefixesFor('read', 'write').filter(other => other.startsWith(prefix)), []);
    return rows.length > 0 ? {rows} : undefined;
  },
  async load(read, {prefix, after}) {
    const found = await read(pathOf('/v1/keys', {prefix, delimiter: DELIMITER, after, consistency: cluster.consistency})).catch(failure => {
      element('keys-new').disabled = failure.code === 'needs_tls';
      throw failure;
    });
    element('keys-new').disabled = false;
    const folders = found.folders.filter(name => name !== SAGA_PREFIX);
    const note = folders.length < found.folders.length ? `Balsa's own records are hidden. Type ${SAGA_PREFIX} to see them.` : undefined;
    return {rows: folderRows(prefix, folders, found.keys), last: found.last, note};
  },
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
    button.textContent = abridged(printable(name));
    button.addEventListener('click', () => keyList.showPrefix(names.slice(0, depth).join('')));
    return button;
  }));
}

document.addEventListener('rightschange', () => {
  element('keys-new').hidden = prefixesFor('write').length === 0;
});
element('keys-new').addEventListener('click', event => newKey(element('keys-prefix').value, event.target));
