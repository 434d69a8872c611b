// Compares two texts line by line, and changed lines word by word.
/* global counted, number */
/* exported showDiff */
'use strict';

// The search takes memory for the square of its edits, and at worst time for the product of edits and lines.
const MAX_EDITS = 2000;
const MAX_STEPS = 100_000_000;
const MAX_CHANGED_LINES = 2000;
const CONTEXT_LINES = 3;
const MAX_WORD_EDITS = 200;
// A longer word, such as a digest, is compared character by character.
const MAX_WORD_LENGTH = 40;
// Of a long unchanged stretch within a line, so many characters stay at each end.
const CONTEXT_CHARACTERS = 80;

// The pairs of positions of a longest common subsequence, by Myers's algorithm; undefined if the lists differ too much.
function commonPositions(before, after, wantedEdits = MAX_EDITS) {
  const maxEdits = Math.min(wantedEdits, MAX_STEPS / (before.length + after.length));
  // reach[edits][removals] is how far into `before` a path gets with so many edits, of which so many remove a line.
  const reach = [];
  const lastEdit = (edits, removals) => {
    if (edits === 0) return {start: 0};
    const byAdding = reach[edits - 1][removals] ?? -1;
    const byRemoving = (reach[edits - 1][removals - 1] ?? -2) + 1;
    return {start: Math.max(byAdding, byRemoving), isRemoval: byRemoving > byAdding};
  };
  const pathTo = (allEdits, allRemovals) => {
    const pairs = [];
    for (let edits = allEdits, removals = allRemovals; edits >= 0; edits--) {
      const {start, isRemoval} = lastEdit(edits, removals);
      for (let i = reach[edits][removals] - 1; i >= start; i--) pairs.push([i, i + edits - 2 * removals]);
      if (isRemoval) removals--;
    }
    return pairs.reverse();
  };
  for (let edits = 0; edits <= maxEdits; edits++) {
    reach.push(new Int32Array(edits + 1));
    for (let removals = 0; removals <= edits; removals++) {
      const shift = edits - 2 * removals;
      let i = lastEdit(edits, removals).start;
      while (i < before.length && before[i] === after[i + shift]) i++;
      reach[edits][removals] = i;
      if (i >= before.length && i + shift >= after.length) return pathTo(edits, removals);
    }
  }
  return undefined;
}

// The positions of the lines that the other text has too. Only these need a search, so rewritten lines cost no edits.
function sharedPositions(lines, others) {
  const known = new Set(others);
  return [...lines.keys()].filter(position => known.has(lines[position]));
}

// The pairs of positions of the equal lines at the start and at the end.
function commonEnds(before, after) {
  const shorter = Math.min(before.length, after.length);
  const pairs = [];
  while (pairs.length < shorter && before[pairs.length] === after[pairs.length]) pairs.push([pairs.length, pairs.length]);
  let end = 0;
  while (end < shorter - pairs.length && before.at(-1 - end) === after.at(-1 - end)) end++;
  for (; end > 0; end--) pairs.push([before.length - end, after.length - end]);
  return pairs;
}

// All lines of both texts, each with a sign: '-' only before, '+' only after, ' ' in both. Unless it is exact, a range counts as replaced.
function diffLines(before, after) {
  const [left, right] = [sharedPositions(before, after), sharedPositions(after, before)];
  const common = commonPositions(left.map(i => before[i]), right.map(j => after[j]))?.map(([i, j]) => [left[i], right[j]]);
  const lines = [];
  let [i, j] = [0, 0];
  for (const [nextI, nextJ] of [...common ?? commonEnds(before, after), [before.length, after.length]]) {
    while (i < nextI) lines.push({sign: '-', text: before[i++]});
    while (j < nextJ) lines.push({sign: '+', text: after[j++]});
    if (i < before.length) lines.push({sign: ' ', text: before[i]});
    [i, j] = [i + 1, j + 1];
  }
  return {lines, isExact: common !== undefined};
}

function wordsOf(text) {
  return (text.match(/[\p{L}\p{N}]+|./gsu) ?? []).flatMap(word => word.length > MAX_WORD_LENGTH ? [...word] : word);
}

// Two texts as a list of pieces: {text} is in both, and {removed, added} is a change. Undefined if they share no word.
function diffWords(beforeText, afterText) {
  const [before, after] = [beforeText, afterText].map(wordsOf);
  // Among many lines with many changes, one mark from the first to the last would say nothing.
  const common = commonPositions(before, after, MAX_WORD_EDITS) ?? (beforeText.includes('\n') ? [] : commonEnds(before, after));
  if (!common.some(([i]) => /\S/.test(before[i]))) return undefined;
  const pieces = [{text: ''}];
  let [i, j] = [0, 0];
  for (const [nextI, nextJ] of [...common, [before.length, after.length]]) {
    if (i < nextI || j < nextJ) pieces.push({removed: before.slice(i, nextI).join(''), added: after.slice(j, nextJ).join('')}, {text: ''});
    pieces.at(-1).text += before[nextI] ?? '';
    [i, j] = [nextI + 1, nextJ + 1];
  }
  return pieces;
}

// Splits an unchanged text, so that the middle of each long line is a piece {omitted}. It would push the changes off the screen.
function withGaps(text) {
  return text.split(/([^\n]{300,})/).flatMap((part, index) => {
    const characters = index % 2 === 1 ? [...part] : [];
    const omitted = characters.length - 2 * CONTEXT_CHARACTERS;
    return omitted < CONTEXT_CHARACTERS ? {text: part}
      : [{text: characters.slice(0, CONTEXT_CHARACTERS).join('')}, {omitted}, {text: characters.slice(-CONTEXT_CHARACTERS).join('')}];
  });
}

// Gives each run its `pieces`. A run and the one that replaces it have the same.
function splitRuns(runs) {
  runs.forEach((run, index) => {
    const text = run.texts.join('\n');
    const next = runs[index + 1];
    if (run.sign === '-' && next?.sign === '+') {
      run.pieces = next.pieces = diffWords(text, next.texts.join('\n'))?.flatMap(piece => 'text' in piece ? withGaps(piece.text) : piece);
    }
    run.pieces ??= run.sign === ' ' ? withGaps(text) : [{text}];
  });
}

// How many gaps of a run are between two of its changes.
function innerGaps({pieces}) {
  const kinds = pieces.map(piece => 'omitted' in piece ? ' ' : 'added' in piece ? 'x' : '').join('');
  return kinds.trim().match(/ +/g)?.length ?? 0;
}

function diffLine(tag, text, style = '') {
  const line = document.createElement(tag);
  line.className = style;
  // A line that differs only by its carriage return would look the same.
  line.textContent = text.replaceAll('\r', '␍');
  return line;
}

// The changed lines and their context as {sign, texts}, one per run of a sign, so that a huge diff needs few elements. A gap has no sign.
function runsOf(lines, end) {
  const isNearChange = index => lines.slice(Math.max(0, index - CONTEXT_LINES), index + CONTEXT_LINES + 1).some(line => line.sign !== ' ');
  const runs = [];
  for (let index = 0; index < end; index++) {
    const sign = isNearChange(index) ? lines[index].sign : undefined;
    if (runs.length === 0 || runs.at(-1).sign !== sign) runs.push({sign, texts: []});
    runs.at(-1).texts.push(lines[index].text);
  }
  if (runs.at(-1)?.sign === undefined) runs.pop();
  return runs;
}

function elementOf({sign, texts, pieces}) {
  if (sign === undefined) return diffLine('span', `… unchanged lines: ${number(texts.length)}`, 'muted');
  const run = diffLine({'-': 'del', '+': 'ins'}[sign] ?? 'span', `${sign} `);
  for (const {text, removed, added, omitted} of pieces) {
    const own = (text ?? (sign === '-' ? removed : added))?.replaceAll('\n', `\n${sign} `);
    if (omitted) run.append(diffLine('span', ` … unchanged characters: ${number(omitted)} … `, 'muted'));
    else if (own) run.append(diffLine(text === undefined ? 'mark' : 'span', own));
  }
  return run;
}

// Fills an element with the changed lines and their context. If they are too many, a button shows the rest.
// Returns the number of changes: places that are separated by an unchanged line, or by a gap within a line.
function showDiff(target, restButton, before, after) {
  const {lines, isExact} = diffLines(before.split('\n'), after.split('\n'));
  const changed = [...lines.keys()].filter(index => lines[index].sign !== ' ');
  const showFirst = count => {
    const omitted = Math.max(0, changed.length - count);
    // These come first, where a reader sees them without scrolling.
    const caveats = [
      before === after && 'The same value was written again.',
      !isExact && 'Too many lines have moved or changed to match them, so unchanged lines may be shown as replaced.',
      omitted > 0 && `This is only the start of the changes. Not shown: ${counted(omitted, 'changed line')}.`,
    ].filter(Boolean).map(text => diffLine('strong', text));
    target.replaceChildren(...caveats);
    const runs = runsOf(lines, changed[count] ?? lines.length);
    splitRuns(runs);
    for (const run of runs) target.append(elementOf(run));
    restButton.hidden = omitted === 0;
    return runs;
  };
  const runs = showFirst(MAX_CHANGED_LINES);
  restButton.onclick = () => {
    const {scrollTop} = target;
    showFirst(changed.length);
    target.focus({preventScroll: true});
    target.scrollTop = scrollTop;
  };
  const withinLines = runs.filter(run => run.sign === '+').reduce((sum, run) => sum + innerGaps(run), 0);
  return changed.filter((line, index) => changed[index - 1] !== line - 1).length + withinLines;
}
