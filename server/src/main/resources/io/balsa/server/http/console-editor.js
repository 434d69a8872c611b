// The editor of a key. Each write is a compare-and-set. Save never overrides a warning: only the button within the warning does.
/* global DELIMITER, GROUP_PREFIX, MAX_VALUE_BYTES, NO_GENERATION, SAGA_PREFIX, TIMEOUT_MILLIS, abridged, cluster, counted, element,
   isSameRevision, keyList, keyPanel, mayWrite, pathOf, printable, replaceInput, request, show, showButtons, showCount, showWritten */
/* exported newKey, reviewMessages, showOverwrite */
'use strict';

// A draft has:
// - base: the revision that was current when the editor opened; undefined for a new key
// - revision: the one that the write expects; undefined if it expects no key
// - generation: the one to which that revision belongs
// - text and newline, or isDelete
// - proposedName: what the editor has filled in for a new key
// - acceptedText, acceptedName, acceptedRecord and acceptsEmpty: what the reader wants to store despite a warning
// - deniedName: the name whose last write the cluster has rejected for lack of a permission
// - unresolved: the writes that have had no response, and so may have been applied
function setDraft(key, draft) {
  key.draft = draft && {revision: draft.base?.revision, generation: draft.base?.generation, unresolved: [], ...draft};
  element('key-text').hidden = Boolean(draft?.isDelete);
  replaceInput('key-text', draft?.text ?? '');
  replaceInput('key-new-name', draft?.proposedName ?? '');
  show(element('key-save'), draft?.isDelete ? 'Delete this key' : 'Save');
  showEditor(key);
  clearMessages(key);
}

function clearMessages(key) {
  key.subjectOfMessage = key.overwrite = undefined;
  showStatus('');
  showProblem('');
}

// A message about the key, and the override within it, go once the key has changed again.
function reviewMessages(key, present) {
  if (!key.subjectOfMessage || isSameRevision(key.subjectOfMessage, present)) return;
  const hadConflict = key.draft && !element('key-warning').hidden;
  clearMessages(key);
  if (!hadConflict) return;
  key.subjectOfMessage = present;
  // No override takes the place of the old one, since the reader may be about to click that.
  const state = present.revision === undefined ? 'it has no value now' : `revision ${present.revision} is shown below`;
  show(element('key-problem'), `The key has changed again: ${state}. Your text is still here, and is not saved.`);
  element('key-warning').hidden = false;
}

// After a conflict, the override is there only while the page shows the revision that it would replace.
function showOverwrite(key) {
  const {overwrite, shown, shownChanges} = key;
  if (!overwrite) return;
  const {cause, found, accept} = overwrite;
  if (!shown || shown.truncated || !isSameRevision(found, shown)) {
    setProblem(`${cause} Your text is still here. You can overwrite revision ${found.revision} once it is shown below.`);
    return;
  }
  const changes = shownChanges === undefined ? '' : `, with ${counted(shownChanges, 'change')} since you began`;
  const lifetime = shown.session ? ' The key belongs to the session of a client, and goes with it, also if you overwrite it.'
    : shown.remainingMillis === undefined ? '' : ' The key has a TTL, and keeps it.';
  setProblem(`${cause} Revision ${found.revision} is shown below${changes}. Your text is still here: merge the changes into it first.${lifetime}`,
    {label: `Overwrite revision ${found.revision}`, accept});
}

function showEditor(key) {
  element('key-editor').hidden = !key.draft;
  element('key-new').hidden = element('key-new-name').disabled = key.name !== undefined;
  element('key-new-name').readOnly = element('key-save').disabled = Boolean(key.draft?.isInFlight);
  showButtons(key);
  showUnsaved();
}

// A draft stays while the reader is in another view.
function showUnsaved() {
  showCount('keys', {text: hasUnsavedText() ? 'unsaved' : '', meaning: 'The editor has unsaved text.'});
}

function showStatus(text) {
  show(element('key-status'), text);
  if (text) element('key-status').scrollIntoView({block: 'nearest'});
}

// The override is {label, accept}: a button that accepts the problem, and saves.
function setProblem(text, override) {
  show(element('key-problem'), text);
  element('key-warning').hidden = text === '';
  element('key-override').hidden = !override;
  show(element('key-override'), override?.label ?? '');
  element('key-override').onclick = () => {
    override.accept();
    save();
  };
}

function showProblem(text, override) {
  setProblem(text, override);
  if (text) element('key-warning').scrollIntoView({block: 'nearest'});
}

function hasUnsavedText() {
  const {draft} = keyPanel.item;
  return draft?.text !== undefined && draft.text !== element('key-text').value;
}

function mayLeaveDraft() {
  if (keyPanel.item.draft?.isInFlight) return confirm('A save is in flight, and may still fail. Discard your text?');
  return !hasUnsavedText() || confirm('Discard the value that you have not saved?');
}

function newKey(prefix, opener) {
  if (!keyPanel.open([], opener)) return;
  setDraft(keyPanel.item, {text: '', newline: '\n', proposedName: prefix});
  element('key-new-name').focus();
}

// By the names under which Spring applications import YAML. A key named data, as in Consul, may also hold properties.
function looksLikeYaml(name, text) {
  return /\.ya?ml$/i.test(name) || /(^|\/)data(-[^/]+)?$/.test(name) && /^[\w.-]+:(\s|$)/m.test(text);
}

function write({draft}, {name, text, value}) {
  // The absence of a key means the same in every generation.
  const generation = draft.revision !== undefined && draft.generation;
  const send = (method, path, fields) => request(path, {
    method, generation, headers: {'Content-Type': 'application/json'}, body: JSON.stringify(fields), signal: AbortSignal.timeout(TIMEOUT_MILLIS),
  });
  if (draft.isDelete) {
    return send('POST', '/v1/transaction', {when: [{key: name, hasRevision: draft.revision}], then: [{delete: name}], otherwise: [{get: name}]});
  }
  return send('PUT', `/v1/key?name=${encodeURIComponent(name)}`, {
    value,
    ...text !== draft.acceptedText && looksLikeYaml(name.trim(), text) && {checkYaml: true},
    ...draft.revision === undefined ? {expectAbsent: true} : {expectRevision: draft.revision, keepLifetime: true},
  });
}

// The key in the generation that the cluster has now. It has no revision if the key has no value.
async function readInPresentGeneration(name) {
  const signal = AbortSignal.timeout(TIMEOUT_MILLIS);
  const {generation = NO_GENERATION} = await request('/v1/status', {signal});
  const {keys: [found]} = await request(
    pathOf('/v1/keys', {prefix: name, limit: 1, valueBytes: MAX_VALUE_BYTES, consistency: 'linearizable'}), {signal, generation});
  return {...found?.key === name && found, generation};
}

// Returns {failure} unless the write is applied, and `found`: the key's revision and generation, if the node has said what the key is now.
async function attempt(key, sent) {
  const {draft} = key;
  // A response can't be of an earlier generation than this. If it is of a later one, the next write is rejected, which is safe.
  const generation = draft.revision === undefined ? cluster.generation ?? NO_GENERATION : draft.generation;
  try {
    const {revision} = await write(key, sent);
    return {found: draft.isDelete ? {generation} : {revision, generation, value: sent.value}};
  } catch (failure) {
    if (draft !== key.draft) return {failure};
    if (failure.code === 'other_generation') {
      const found = await readInPresentGeneration(sent.name).catch(() => undefined);
      const expected = {revision: draft.revision, generation, value: draft.base?.value};
      if (!found || draft !== key.draft || found.generation === generation || !isSameRevision(expected, found)) return {failure, found};
      draft.generation = found.generation;
      return attempt(key, sent);
    }
    if (failure.code !== 'mismatch') return {failure};
    const {revision, value} = draft.isDelete ? failure.results[0] : failure;
    const found = {revision, generation, value};
    if (draft.isDelete) return failure.results[0].exists ? {failure, found} : {found: {generation}};
    // A mismatch may come from this draft's own write whose response was lost.
    if (!draft.unresolved.some(earlier => earlier.name === sent.name && earlier.value === value)) return {failure, found};
    if (value === sent.value) return {found};
    Object.assign(draft, {revision, generation, unresolved: []});
    return attempt(key, sent);
  }
}

// Only the caret moves: the next keystroke would replace a selection.
function goToLine(line) {
  const area = element('key-text');
  const start = area.value.split('\n').slice(0, line - 1).reduce((length, text) => length + text.length + 1, 0);
  area.blur();
  area.setSelectionRange(start, start);
  area.focus();
}

// The draft stays, so that no typing is lost.
function showFailure(key, sent, failure, found) {
  const {draft} = key;
  const nothing = draft.unresolved.length > 0 ? 'An earlier attempt may have been applied, but not this one'
    : `Nothing was ${draft.isDelete ? 'deleted' : 'saved'}`;
  if (failure.status === undefined || failure.status >= 500 && failure.status !== 503 && failure.status !== 507) {
    draft.unresolved.push(sent);
    showProblem('The change may or may not have been made: there was no response in time. Try again, which is safe.');
  } else if (failure.code === 'not_yaml') {
    if (failure.line && sent.text === element('key-text').value) goToLine(failure.line);
    showProblem(`${nothing}: ${failure.message}.`, {label: 'Store invalid YAML', accept: () => Object.assign(draft, {acceptedText: sent.text})});
  } else if (failure.status === 401) {
    showProblem(`${nothing}, since you had to sign in first. You can repeat it now.`);
  } else if (failure.code === 'other_generation') {
    showOtherGeneration(key, nothing, found);
  } else if (failure.code !== 'mismatch') {
    if (failure.code === 'denied') draft.deniedName = sent.name;
    showProblem(`${nothing}: ${printable(failure.message)}`);
  } else if (key.name === undefined) {
    showProblem(`${nothing}: this key already exists.`);
  } else if (draft.isDelete) {
    setDraft(key, undefined);
    showProblem(`${nothing}: the key has changed meanwhile.`);
  } else {
    showConflict(key, `${nothing}: the key ${found.revision !== undefined ? 'was changed meanwhile'
      : key.isTemporary ? 'has expired or was deleted' : 'was deleted meanwhile'}.`, found);
  }
}

// Without `found`, the key could not be read, and the next Save tries again.
function showOtherGeneration(key, nothing, found) {
  const {draft} = key;
  const cause = `${nothing}: the cluster has lost its data or was restored since you began.`;
  if (draft.isDelete) setDraft(key, undefined);
  if (draft.isDelete || !found) {
    showProblem(cause);
    return;
  }
  showConflict(key, found.revision === undefined ? `${cause} The key no longer exists.` : cause, found, {unresolved: []});
}

// The override also sets the fields of `consent` in the draft.
function showConflict(key, cause, found, consent = {}) {
  const {revision, generation} = found;
  const accept = () => Object.assign(key.draft, {revision, generation}, consent);
  if (revision !== undefined) {
    key.overwrite = {cause, found, accept};
    showOverwrite(key);
    element('key-warning').scrollIntoView({block: 'nearest'});
  } else if (key.isTemporary) {
    showProblem(`${cause} If you create it again, it will never expire.`, {label: 'Create a permanent key', accept});
  } else {
    showProblem(cause, {label: 'Create it again', accept});
  }
}

function showSuccess(key, sent, {revision, generation}) {
  const {isDelete} = key.draft;
  key.name = sent.name;
  keyPanel.setNames([sent.name]);
  if (key.draft.revision === undefined) key.isTemporary = false;
  const written = {revision, generation, value: sent.value};
  showWritten(key, isDelete ? undefined : written);
  if (sent.text === element('key-text').value) {
    setDraft(key, undefined);
    element('key-title').focus();
    showStatus(isDelete ? 'The key is deleted.' : `The value is stored, as revision ${revision}.`);
    return;
  }
  Object.assign(key.draft, {base: written, revision, generation, text: sent.text, unresolved: []});
  showEditor(key);
  showStatus(`The value is stored, as revision ${revision}. What you have typed since is not saved yet.`);
}

// What is probably a slip in a new key, as the arguments of showProblem; undefined if there is none.
function questionAbout({name, text}, draft) {
  const ask = (question, label, consent) => [`Nothing was saved: ${question}`, {label, accept: () => Object.assign(draft, consent)}];
  const owner = name.startsWith(SAGA_PREFIX) ? [SAGA_PREFIX, 'sagas'] : name.startsWith(GROUP_PREFIX) && [GROUP_PREFIX, 'partition groups'];
  if (owner && name !== draft.acceptedRecord) {
    return ask(`Balsa keeps its records of ${owner[1]} under ${owner[0]}, and another key there may disturb them.`,
      `Create it under ${owner[0]}`, {acceptedRecord: name});
  }
  if (name !== draft.acceptedName) {
    if (name !== name.trim()) {
      return ask(`the name begins or ends with white space, so it is another key than "${abridged(printable(name.trim()))}".`,
        'Keep the white space', {acceptedName: name});
    }
    if (name.endsWith(DELIMITER) || name === draft.proposedName) {
      const kind = name.endsWith(DELIMITER) ? 'that of a folder' : 'only the prefix of the list';
      return ask(`the name is ${kind}. Should the key be named "${abridged(printable(name))}"?`, 'Keep this name', {acceptedName: name});
    }
  }
  return text === '' && !draft.acceptsEmpty ? ask('you have typed no value. Should it be empty?', 'Store an empty value', {acceptsEmpty: true})
    : undefined;
}

async function save() {
  const key = keyPanel.item;
  const {draft} = key;
  if (draft.isInFlight) return;
  const name = key.name ?? element('key-new-name').value;
  const text = element('key-text').value;
  const sent = {name, text, value: text.replaceAll('\n', draft.newline)};
  clearMessages(key);
  draft.deniedName = undefined;
  const question = key.name === undefined && questionAbout(sent, draft);
  if (question) {
    showProblem(...question);
    return;
  }
  draft.isInFlight = true;
  showEditor(key);
  showStatus(draft.isDelete ? 'Deleting…' : 'Saving…');
  const {failure, found} = await attempt(key, sent);
  draft.isInFlight = false;
  keyList.refresh();
  // The reader has gone on to something else.
  if (keyPanel.item !== key || key.draft !== draft) return;
  showEditor(key);
  showStatus('');
  if (failure) showFailure(key, sent, failure, found);
  else showSuccess(key, sent, found);
  Object.assign(key, {selected: undefined, subjectOfMessage: found});
  if (failure && found && key.draft) key.toReveal = ['key-changes', 'key-warning'];
  keyPanel.refresh();
}

element('key-editor').addEventListener('submit', event => {
  event.preventDefault();
  save();
});

// After the first click of a double click, another button may be under the pointer.
element('key').addEventListener('click', event => {
  if (event.detail < 2 || !event.target.matches('button:not(#key-older)')) return;
  event.preventDefault();
  event.stopPropagation();
}, {capture: true});

element('key-edit').addEventListener('click', () => {
  const key = keyPanel.item;
  const {value} = key.shown;
  setDraft(key, {base: key.seen, text: value.replaceAll('\r\n', '\n'), newline: value.includes('\r\n') ? '\r\n' : '\n'});
  element('key-text').focus();
});

element('key-delete').addEventListener('click', () => {
  setDraft(keyPanel.item, {base: keyPanel.item.shown, isDelete: true});
  element('key-cancel').focus();
  showProblem('Delete this key? Its history goes too: you cannot restore an earlier revision here afterwards.');
});

element('key-cancel').addEventListener('click', () => {
  if (!mayLeaveDraft()) return;
  setDraft(keyPanel.item, undefined);
  if (keyPanel.item.name === undefined) element('key-close').click();
  else element('key-title').focus();
});

element('key-editor').addEventListener('input', showUnsaved);

document.addEventListener('rightschange', () => {
  const {draft} = keyPanel.item;
  if (draft?.deniedName === undefined || !mayWrite(draft.deniedName)) return;
  draft.deniedName = undefined;
  clearMessages(keyPanel.item);
  showStatus('You have the permission now, and can try again.');
});

// The editor has no box while it is closed or in another view.
document.addEventListener('signin', () => {
  if (!element('key-editor').offsetParent) return;
  element(keyPanel.item.draft.isDelete ? 'key-cancel' : 'key-text').focus();
  element('key-editor').scrollIntoView({block: 'nearest'});
});

addEventListener('beforeunload', event => {
  if (hasUnsavedText()) event.preventDefault();
});
