// The panel of one key: its value and its earlier revisions.
/* global NO_GENERATION, Panel, SAGA_PREFIX, Source, bytesOf, cluster, counted, duration, element, hex, isText, mayLeaveDraft, mayWrite,
   previewOf, reviewMessages, setDraft, show, showDiff, showOverwrite, showStatus */
/* exported showWritten */
'use strict';

const REVISIONS_AT_ONCE = 5;
const MAX_DUMP_BYTES = 4096;
const DUMP_LINE_BYTES = 16;
const MAX_VALUE_BYTES = 1 << 20;
const COMPACTED = 'compacted';

// A revision counts only within its generation. The first write of a cluster gives it one, so the page knows only the value of that write.
function isSameRevision(earlier, later) {
  return earlier.revision === later.revision
    && (earlier.generation === later.generation || earlier.generation === NO_GENERATION && earlier.value === later.value);
}

// The item of the panel. Its revisions are all of one generation; only a draft outlasts that.
class Key {
  // The current revision; undefined if the key has no value.
  current;
  // An earlier revision that the reader has chosen.
  selected;
  // The revision whose value is on the page.
  shown;
  // The editor's first revision, if the diff on the page starts there.
  shownBase;
  // The number of changes in the diff, if it starts at the editor's first revision.
  shownChanges;
  // Whether the last revision that was read has a TTL or a session. This outlasts the key's value.
  isTemporary = false;
  // The current revision, as the page shows it.
  seen;
  // The write that the reader prepares; see setDraft.
  draft;
  // The revision and generation of which the editor's message speaks, without a revision for a key that has no value.
  subjectOfMessage;
  // The conflict of which the message speaks, as {cause, found, accept}, if the key has a value; see showOverwrite.
  overwrite;
  // The ids of the elements to scroll into view after the next read, the most important one last.
  toReveal = [];
  wantedRevisions = REVISIONS_AT_ONCE;

  // The name is undefined until a new key is saved.
  constructor(name) {
    this.name = name;
  }

  // The key in the state at a revision, or in the current one for 0. A list, unlike /v1/key, can return just the start of a value.
  async #read(read, at, valueBytes = 200) {
    const {consistency, generation} = cluster;
    const {keys: [found]} = await read(
      `/v1/keys?prefix=${encodeURIComponent(this.name)}&limit=1&revision=${at}&valueBytes=${valueBytes}&consistency=${consistency}`);
    return found?.key === this.name ? {...found, at, generation} : undefined;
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
    for (let each = this.current; each?.revision; each = each.previous) if (!each.isUnread) known.set(each.revision, each);
    let found = await this.#read(read, 0);
    if (found?.truncated && !known.has(found.revision)) {
      found = await this.#read(read, 0, MAX_VALUE_BYTES);
    }
    const current = found && Object.assign(known.get(found.revision) ?? found, {remainingMillis: found.remainingMillis});
    if (found) this.isTemporary = found.remainingMillis !== undefined || found.session !== undefined;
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

class KeyPanel extends Panel {
  item = new Key();

  mayLeave() {
    return mayLeaveDraft();
  }

  reset() {
    this.item = new Key(this.names[0]);
    super.reset();
    setDraft(this.item, undefined);
  }

  // The draft stays.
  clear() {
    super.clear();
    Object.assign(this.item, {current: undefined, selected: undefined, seen: undefined});
    showValue(this.item);
    show(element('key-summary'), '');
    element('key-older').hidden = true;
    showButtons(this.item);
    showOverwrite(this.item);
  }
}

const keyPanel = new KeyPanel('key', 'keys', Source.REPLICA, async (read, panel) => {
  const key = panel.item;
  const revisions = await key.update(read);
  const chosen = key.selected ?? key.current;
  // The editor needs all changes since it opened, not only the last one.
  const base = !key.selected && isOutdated(key.draft?.base, chosen) ? key.draft.base : undefined;
  if (chosen !== key.shown || base !== key.shownBase) {
    showValue(key, chosen, await key.whole(read, chosen), base ?? await key.whole(read, chosen?.previous), base);
  }
  panel.fill(revisions.map(revision => ({
    key: revision.revision,
    cells: [
      {text: String(revision.revision), style: 'number', action: () => select(revision)},
      previewOf({...revision, ...startOf(revision)}),
      revision.valueBytes,
      [revision === key.current && (cluster.hasLeader ? 'current' : 'last known'), revision === chosen && 'shown'].filter(Boolean).join(', '),
    ],
  })));
  const beyond = revisions.at(-1)?.previous;
  element('key-older').hidden = !beyond?.revision;
  panel.note(beyond === COMPACTED ? 'This node no longer has earlier revisions.' : '');
  key.seen = key.current;
  showSummary(key, chosen);
  showButtons(key);
  // A read without a leader may be older than the message.
  if (cluster.hasLeader) reviewMessages(key, key.current ?? {generation: cluster.generation});
  showOverwrite(key);
  for (const id of key.toReveal.splice(0)) element(id).scrollIntoView({block: 'nearest'});
});

// A read without a leader may return a revision that is older than the reader's own write.
function isOutdated(base, current) {
  if (!base || !current || isSameRevision(base, current)) return false;
  return base.generation !== current.generation || base.revision < current.revision;
}

// A draft has the value of its key, so it must not reach another user.
document.addEventListener('userchange', () => {
  keyPanel.reset();
  keyPanel.close();
});

// Shows the reader's own write at once, so that the next edit starts from it even if reads are slow. A deletion has no revision.
function showWritten(key, written) {
  const own = written && {...written, valueBytes: bytesOf(written).length, previous: key.current, isUnread: true};
  Object.assign(key, {current: own, seen: own, selected: undefined});
  keyPanel.fill([]);
  showValue(key, own, own);
  showSummary(key, own);
}

// As much of a value as a list has.
function startOf({value, valueBase64, truncated}) {
  const start = value?.slice(0, 200);
  return {value: start, valueBase64: valueBase64?.slice(0, 200), truncated: truncated || start !== value};
}

function select(revision) {
  const key = keyPanel.item;
  key.selected = revision === key.current ? undefined : revision;
  // The result of a write would seem to be about the earlier revision.
  if (key.selected && key.subjectOfMessage) showStatus('');
  key.toReveal = ['key-content', 'key-changes', ...key.draft ? [] : ['key-title']];
  element('key-title').focus({preventScroll: true});
  keyPanel.refresh();
}

function dumpOf(bytes) {
  const lines = [];
  for (let offset = 0; offset < Math.min(bytes.length, MAX_DUMP_BYTES); offset += DUMP_LINE_BYTES) {
    lines.push(`${offset.toString(16).padStart(4, '0')}  ${hex(bytes.slice(offset, offset + DUMP_LINE_BYTES))}`);
  }
  if (bytes.length > MAX_DUMP_BYTES) lines.push(`… Download the value for the other ${counted(bytes.length - MAX_DUMP_BYTES, 'byte')}.`);
  return lines.join('\n');
}

function showValue(key, chosen, whole, previous, base) {
  key.shown = chosen;
  key.shownBase = base;
  key.shownChanges = undefined;
  element('key-content').hidden = !whole?.valueBytes;
  show(element('key-value'), !whole ? '' : isText(whole) ? whole.value : dumpOf(bytesOf(whole)));
  const hasDiff = Boolean(whole && previous && isText(whole) && isText(previous));
  element('key-changes').hidden = !hasDiff;
  // A reader with a conflict or an earlier revision looks for the changes, which a long value would push off the screen.
  const order = base || key.selected ? ['key-changes', 'key-content'] : ['key-content', 'key-changes'];
  const [first, second] = order.map(element);
  if (first.nextElementSibling !== second) second.before(first);
  if (hasDiff) {
    const range = previous.generation === whole.generation ? `from revision ${previous.revision} to ${whole.revision}`
      : `from the cluster's former data to revision ${whole.revision}`;
    const changes = showDiff(element('key-diff'), element('key-diff-rest'), previous.value, whole.value);
    show(element('key-diff-title'), `${counted(changes, 'change')} ${base ? 'since you began to edit, ' : ''}${range}`);
    if (base) key.shownChanges = changes;
  } else {
    element('key-diff').replaceChildren();
    show(element('key-diff-title'), '');
    element('key-diff-rest').onclick = null;
  }
}

function showSummary(key, chosen) {
  if (!chosen) {
    show(element('key-summary'), 'The key has no value.');
    return;
  }
  const isCurrent = chosen === key.current;
  show(element('key-summary'), [
    `${isCurrent ? 'Revision' : 'Earlier revision'} ${chosen.revision}, ${counted(chosen.valueBytes, 'byte')}.`,
    chosen.truncated ? 'This node no longer has its value.' : obstacleToEditing(key),
    isCurrent && chosen.remainingMillis !== undefined && `It expires in ${duration(chosen.remainingMillis)}, also if you edit it.`,
  ].filter(Boolean).join(' '));
}

// Why the editor could not write this value back as it is; empty if it can.
function obstacleToEditing({name, current, shown, draft}) {
  if (!isText(shown)) return 'It is binary, so it is shown in hexadecimal and cannot be edited here.';
  if (!mayWrite(name)) return 'You may read it, but not write it.';
  if (name.startsWith(SAGA_PREFIX)) return 'It belongs to a saga: use balsa saga to change it.';
  if (current?.session) return `It belongs to the session of a client${draft ? '' : ', so it cannot be edited here'}.`;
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
