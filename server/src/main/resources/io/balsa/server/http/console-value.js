// The panel of one key: its value, its earlier revisions, and the editor. Each write is a compare-and-set.
/* global Panel, SAGA_PREFIX, TIMEOUT_MILLIS, bytesOf, duration, element, hex, isText, keyList, mayWrite, number, previewOf, printable,
   request, show, showDiff */
/* exported newKey, openKey */
'use strict';

const REVISIONS_AT_ONCE = 5;
const MAX_DUMP_BYTES = 4096;
const DUMP_LINE_BYTES = 16;
const MAX_VALUE_BYTES = 1 << 20;
const COMPACTED = 'compacted';

// The item of the panel.
class Key {
  // The current revision; undefined if the key has no value.
  current;
  // An earlier revision that the reader has chosen.
  selected;
  // The revision whose value is on the page.
  shown;
  // The number of the current revision, as the page shows it.
  seenRevision;
  // The write that the reader prepares: {revision} that it expects, with {isDelete} or {newline}.
  draft;
  wantedRevisions = REVISIONS_AT_ONCE;
  // After a write, this node's own state may not have it yet.
  needsFreshRead = false;

  // The name is undefined until a new key is saved.
  constructor(name) {
    this.name = name;
  }

  // The key in the state at a revision, or in the current one for 0. A list, unlike /v1/key, can return just the start of a value.
  async #read(read, at, valueBytes = 200) {
    const consistency = this.needsFreshRead ? 'linearizable' : 'local';
    const {keys: [found]} = await read(
      `/v1/keys?prefix=${encodeURIComponent(this.name)}&limit=1&revision=${at}&valueBytes=${valueBytes}&consistency=${consistency}`);
    return found?.key === this.name ? {...found, at} : undefined;
  }

  async #readUnlessCompacted(read, at, valueBytes) {
    try {
      return await this.#read(read, at, valueBytes);
    } catch (failure) {
      if (failure.code === COMPACTED) return COMPACTED;
      throw failure;
    }
  }

  // Returns the revisions to list, the newest first. Each is read once, and kept as the `previous` of the next one.
  async update(read) {
    const known = new Map();
    for (let each = this.current; each?.revision; each = each.previous) known.set(each.revision, each);
    let found = await this.#read(read, 0);
    if (found?.truncated && !known.has(found.revision)) {
      found = await this.#read(read, 0, MAX_VALUE_BYTES);
    }
    this.needsFreshRead = false;
    const current = found && Object.assign(known.get(found.revision) ?? found, {remainingMillis: found.remainingMillis});
    const revisions = [];
    for (let each = current; each?.revision && revisions.length < this.wantedRevisions; each = each.previous) {
      revisions.push(each);
      if (!('previous' in each)) {
        const previous = each.revision === each.createRevision ? undefined : await this.#readUnlessCompacted(read, each.revision - 1);
        each.previous = known.get(previous?.revision) ?? previous;
      }
    }
    // Otherwise the chain of a key that changes often would grow as long as the page is open.
    const beyond = revisions.at(-1)?.previous;
    if (beyond?.revision && beyond !== this.selected) delete beyond.previous;
    this.current = current;
    return revisions;
  }

  // The revision with its whole value; undefined if the node no longer has it.
  async whole(read, revision) {
    if (!revision?.revision) return undefined;
    if (revision.truncated) {
      const found = await this.#readUnlessCompacted(read, revision.at, revision.valueBytes);
      if (found?.revision !== revision.revision) return undefined;
      // The start of a binary value may be text.
      Object.assign(revision, {value: undefined}, found);
    }
    return revision;
  }
}

const keyPanel = new Panel('key', 'keys-prefix', async (read, panel) => {
  const key = panel.item;
  if (key.name === undefined) return;
  const revisions = await key.update(read);
  const chosen = key.selected ?? key.current;
  if (chosen !== key.shown) showValue(key, chosen, await key.whole(read, chosen), await key.whole(read, chosen?.previous));
  panel.fill(revisions.map(revision => ({
    key: revision.revision,
    cells: [
      {text: String(revision.revision), style: 'number', action: () => select(revision)},
      previewOf({...revision, ...startOf(revision)}),
      revision.valueBytes,
      [revision === key.current && 'current', revision === chosen && 'shown'].filter(Boolean).join(', '),
    ],
  })));
  const beyond = revisions.at(-1)?.previous;
  element('key-older').hidden = !beyond?.revision;
  panel.note(beyond === COMPACTED ? 'This node no longer has earlier revisions.' : '');
  key.seenRevision = key.current?.revision;
  showSummary(key, chosen);
  showButtons(key);
});

// As much of a value as a list has.
function startOf({value, valueBase64, truncated}) {
  const start = value?.slice(0, 200);
  return {value: start, valueBase64: valueBase64?.slice(0, 200), truncated: truncated || start !== value};
}

function select(revision) {
  const key = keyPanel.item;
  key.selected = revision === key.current ? undefined : revision;
  keyPanel.refresh();
}

function dumpOf(bytes) {
  const lines = [];
  for (let offset = 0; offset < Math.min(bytes.length, MAX_DUMP_BYTES); offset += DUMP_LINE_BYTES) {
    lines.push(`${offset.toString(16).padStart(4, '0')}  ${hex(bytes.slice(offset, offset + DUMP_LINE_BYTES))}`);
  }
  if (bytes.length > MAX_DUMP_BYTES) lines.push(`… Download the value for the other ${number(bytes.length - MAX_DUMP_BYTES)} bytes.`);
  return lines.join('\n');
}

function showValue(key, chosen, whole, previous) {
  key.shown = chosen;
  element('key-value').hidden = !whole?.valueBytes;
  show(element('key-value'), !whole ? '' : isText(whole) ? whole.value : dumpOf(bytesOf(whole)));
  const hasDiff = Boolean(whole && previous && isText(whole) && isText(previous));
  element('key-changes').hidden = !hasDiff;
  if (hasDiff) {
    show(element('key-diff-title'), `Changes from revision ${previous.revision} to ${whole.revision}`);
    showDiff(element('key-diff'), previous.value, whole.value);
  }
}

function showSummary(key, chosen) {
  if (!chosen) {
    show(element('key-summary'), 'The key has no value.');
    return;
  }
  const isCurrent = chosen === key.current;
  show(element('key-summary'), [
    `${isCurrent ? 'Revision' : 'Earlier revision'} ${chosen.revision}, ${number(chosen.valueBytes)} bytes.`,
    chosen.truncated ? 'This node no longer has its value.' : obstacleToEditing(key),
    isCurrent && chosen.remainingMillis !== undefined && `It expires in ${duration(chosen.remainingMillis)}, also if you edit it.`,
  ].filter(Boolean).join(' '));
}

// Why the editor could not write this value back as it is; empty if it can.
function obstacleToEditing({name, current, shown}) {
  if (!isText(shown)) return 'It is binary, so it is shown in hexadecimal and cannot be edited here.';
  if (!mayWrite(name)) return 'You may read it, but not write it.';
  if (name.startsWith(SAGA_PREFIX)) return 'It belongs to a saga: use balsa saga to change it.';
  if (current?.session) return 'It belongs to the session of a client, so it cannot be edited here.';
  // A text area has only line feeds.
  if (shown.value.includes('\r') && /\r(?!\n)|(?<!\r)\n/.test(shown.value)) return 'It has mixed line endings, so it cannot be edited here.';
  return '';
}

function showButtons(key) {
  const {current, shown, draft} = key;
  const isWhole = Boolean(shown) && !shown.truncated;
  element('key-download').hidden = !isWhole;
  element('key-edit').hidden = Boolean(draft) || !isWhole || obstacleToEditing(key) !== '';
  show(element('key-edit'), shown === current ? 'Edit' : 'Restore…');
  element('key-delete').hidden = Boolean(draft) || !current || shown !== current || !mayWrite(key.name) || key.name.startsWith(SAGA_PREFIX);
}

// ---- writing -------------------------------------------------------------------------------------------------------

function openKey(name, opener) {
  if (!mayLeaveDraft()) return false;
  const key = new Key(name);
  keyPanel.open(name ?? '(new)', key, opener);
  showValue(key);
  show(element('key-summary'), '');
  element('key-older').hidden = true;
  setDraft(key, undefined);
  return true;
}

function hasUnsavedText() {
  const draft = keyPanel.item?.draft;
  return !element('key').hidden && draft?.text !== undefined && draft.text !== element('key-text').value;
}

function mayLeaveDraft() {
  return !hasUnsavedText() || confirm('Discard the value that you have not saved?');
}

keyPanel.mayClose = mayLeaveDraft;

function newKey(prefix, opener) {
  if (!openKey(undefined, opener)) return;
  setDraft(keyPanel.item, {text: '', newline: '\n'});
  element('key-new-name').value = prefix;
  element('key-new-name').focus();
}

function setDraft(key, draft) {
  key.draft = draft;
  element('key-editor').hidden = !draft;
  element('key-new').hidden = key.name !== undefined;
  element('key-new-name').disabled = key.name !== undefined;
  element('key-text').hidden = Boolean(draft?.isDelete);
  element('key-text').value = draft?.text ?? '';
  show(element('key-save'), draft?.isDelete ? 'Delete this key' : 'Save');
  show(element('key-problem'), '');
  showButtons(key);
}

// By the names under which Spring applications import YAML. A key named data, as in Consul, may also hold properties.
function looksLikeYaml(name, text) {
  return /\.ya?ml$/i.test(name) || /(^|\/)data(-[^/]+)?$/.test(name) && /^[\w.-]+:(\s|$)/m.test(text);
}

function write(name, {revision, isDelete, newline, sentText, invalidText}, remainingMillis) {
  const send = (method, path, fields) => request(path, {
    method, headers: {'Content-Type': 'application/json'}, body: JSON.stringify(fields), signal: AbortSignal.timeout(TIMEOUT_MILLIS),
  });
  if (isDelete) return send('POST', '/v1/transaction', {when: [{key: name, hasRevision: revision}], then: [{delete: name}]});
  return send('PUT', `/v1/key?name=${encodeURIComponent(name)}`, {
    value: sentText.replaceAll('\n', newline),
    ...sentText !== invalidText && looksLikeYaml(name, sentText) && {checkYaml: true},
    ...revision === undefined ? {expectAbsent: true} : {expectRevision: revision},
    ...remainingMillis !== undefined && {ttl: `${Math.floor(remainingMillis / 1000)}s${Math.max(1, remainingMillis) % 1000}ms`},
  });
}

// The draft stays, so that no typing is lost.
function showFailure(key, failure) {
  const {draft} = key;
  let problem = `Nothing was changed: ${failure.message}`;
  if (failure.status === undefined || failure.status >= 500 && failure.status !== 503 && failure.status !== 507) {
    problem = 'The change may or may not have been made: there was no response in time. Check the value, or try again, which is safe.';
  } else if (failure.code === 'not_yaml') {
    draft.invalidText = draft.sentText;
    problem = `Nothing was saved: ${failure.message}. Correct it, or save again to store it as it is.`;
  } else if (failure.code === 'mismatch' && key.name === undefined) {
    problem = 'Nothing was changed: this key already exists.';
  } else if (failure.code === 'mismatch' && draft.isDelete) {
    setDraft(key, undefined);
    problem = 'Nothing was deleted: the key has changed meanwhile.';
  } else if (failure.code === 'mismatch') {
    draft.revision = failure.revision;
    show(element('key-save'), 'Save anyway');
    problem = failure.revision === undefined ? 'Nothing was saved: the key was deleted meanwhile.'
      : `Nothing was saved: the key was changed meanwhile. Revision ${failure.revision} is shown below, and your text is still here.`;
  }
  show(element('key-problem'), problem);
}

element('key-editor').addEventListener('submit', async event => {
  event.preventDefault();
  const key = keyPanel.item;
  const {draft} = key;
  if (draft.isInFlight) return;
  const name = key.name ?? element('key-new-name').value;
  draft.isInFlight = true;
  draft.sentText = element('key-text').value;
  const failure = await write(name, draft, key.current?.remainingMillis).then(() => undefined, reason => reason);
  draft.isInFlight = false;
  keyList.refresh();
  // The reader has gone on to something else.
  if (keyPanel.item !== key || key.draft !== draft) return;
  if (failure) {
    showFailure(key, failure);
  } else {
    key.name = name;
    show(element('key-name'), printable(name));
    setDraft(key, undefined);
    element('key-title').focus();
  }
  key.selected = undefined;
  key.needsFreshRead = !failure || failure.code === 'mismatch';
  keyPanel.refresh();
});

element('key-edit').addEventListener('click', () => {
  const key = keyPanel.item;
  const {value} = key.shown;
  setDraft(key, {revision: key.seenRevision, text: value.replaceAll('\r\n', '\n'), newline: value.includes('\r\n') ? '\r\n' : '\n'});
  element('key-text').focus();
});

element('key-delete').addEventListener('click', () => {
  setDraft(keyPanel.item, {revision: keyPanel.item.shown.revision, isDelete: true});
  element('key-cancel').focus();
});

element('key-cancel').addEventListener('click', () => {
  setDraft(keyPanel.item, undefined);
  if (keyPanel.item.name === undefined) element('key-close').click();
  else element('key-title').focus();
});

element('key-older').addEventListener('click', () => {
  keyPanel.item.wantedRevisions += REVISIONS_AT_ONCE;
  keyPanel.refresh();
});

element('key-download').addEventListener('click', () => {
  const {name, shown} = keyPanel.item;
  const link = document.createElement('a');
  // With this type, a browser saves the value and never renders it.
  link.href = URL.createObjectURL(new Blob([bytesOf(shown)], {type: 'application/octet-stream'}));
  link.download = name.split('/').at(-1) || 'value';
  link.click();
  URL.revokeObjectURL(link.href);
});

addEventListener('beforeunload', event => {
  if (hasUnsavedText()) event.preventDefault();
});
