// What all parts of the console share: requests, refreshing, the marks of old data, and tables. Texts of users are set as text, never as HTML.
/* global askToSignIn, cluster, showBanner, user */
/* exported CONTROL_CHARACTERS, NO_RESPONSE, Part, Source, TYPING_MILLIS, link, pathOf, sentence, shortened */
'use strict';

const REFRESH_MILLIS = 2000;
const TIMEOUT_MILLIS = 10_000;
// What has not been confirmed for so long counts as old, also while its request is still in flight.
const STALE_MILLIS = 3 * REFRESH_MILLIS;
// While a reader types, not each letter is a request.
const TYPING_MILLIS = 200;
const LONGEST_TEXT = 200;
// Only a cell with such a word may break within words, so that it does not squeeze the other columns.
const LONG_WORD = /\S{21}/;
const CONTROL_CHARACTERS = /[\u0000-\u0008\u000b\u000c\u000e-\u001f\u007f]/;

const element = id => document.getElementById(id);
const number = value => value.toLocaleString('en');

function duration(millis) {
  if (millis < 1000) return `${millis} ms`;
  const seconds = Math.floor(millis / 1000);
  if (seconds < 60) return `${seconds} s`;
  if (seconds < 3600) return `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
  if (seconds < 86_400) return `${Math.floor(seconds / 3600)} h ${Math.floor(seconds % 3600 / 60)} min`;
  return `${Math.floor(seconds / 86_400)} d ${Math.floor(seconds % 86_400 / 3600)} h`;
}

// Hidden characters of a name as escapes, as the commands print them. Letters of some languages, and emoji, need the two exceptions.
const HIDDEN = /(?![\u200c\u200d])[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/gu;
const printable = text => text.replace(HIDDEN, hidden => ({'\n': '\\n', '\r': '\\r', '\t': '\\t'})[hidden]
  ?? hidden.split('').map(unit => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`).join(''));

function show(target, text) {
  // An unchanged text stays, so that a reader can select it, and a screen reader does not repeat it.
  if (target.textContent !== text) target.textContent = text;
  if (target.matches('.failure, .advice, .age')) target.hidden = text === '';
}

function sentence(text) {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}${text.endsWith('.') ? '' : '.'}`;
}

// The filters and the open panels are in the fragment of the page's URL, which no server sees.
const link = {
  get: name => new URLSearchParams(location.hash.slice(1)).getAll(name),
  set(name, values) {
    const all = new URLSearchParams(location.hash.slice(1));
    all.delete(name);
    for (const value of values) all.append(name, value);
    history.replaceState(null, '', `#${all}`);
  },
  // Calls a function when the page has loaded, and when the reader changes the URL.
  follow(action) {
    document.addEventListener('DOMContentLoaded', action);
    addEventListener('hashchange', action);
  },
};

// ---- requests ------------------------------------------------------------------------------------------------------

const NO_RESPONSE = 'the node does not respond. It may have stopped, or be out of reach';

// It has the fields of the response, such as `code`.
class Refusal extends Error {
  constructor(status, fields) {
    super(fields.error);
    Object.assign(this, fields, {status});
  }
}

function reasonIn(text) {
  try {
    return {error: text, ...JSON.parse(text)};
  } catch {
    return {error: text.trim()};
  }
}

// Parameters that are empty or false are left out.
function pathOf(path, parameters) {
  return `${path}?${new URLSearchParams(Object.entries(parameters).filter(([, value]) => value))}`;
}

// A failure without a status has had no response.
async function request(path, options, authorization = user.authorization) {
  // With this header, the node does not make the browser ask for a password.
  const headers = {...options.headers, 'Balsa-Console': 'true', ...authorization && {Authorization: authorization}};
  // Without the origin, the path would have the password in it if the address of the page has one, and fetch refuses that.
  // The path is relative to the page, since a reverse proxy may serve it under a prefix.
  const response = await fetch(new URL(`.${path}`, location.origin + location.pathname), {...options, headers});
  const text = await response.text();
  if (response.ok) return JSON.parse(text);
  const refusal = new Refusal(response.status, reasonIn(text));
  if (response.status === 401 && authorization === user.authorization) askToSignIn(refusal);
  throw refusal;
}

// ---- parts ---------------------------------------------------------------------------------------------------------

// Who vouches for the data of a part.
const Source = Object.freeze({
  // The node's own observations, which need no leader.
  NODE: 'node',
  // The node's copy of the state. It can be read without a leader, but is then not confirmed.
  REPLICA: 'replica',
  // A read would wait for a leader, so none is sent without one.
  LEADER: 'leader',
});

function paragraph(style) {
  return Object.assign(document.createElement('p'), {className: style, hidden: style !== 'note'});
}

// A part of the page. It is read again every two seconds while it is in view, and marked as old while that fails.
class Part {
  static all = [];

  #section;
  #source;
  #load;
  #timer;
  #request;
  #isInView = false;
  // When the data on the page was last known to be current; undefined if there is no data.
  #confirmed;
  // Why the last read has failed, if the next one may succeed.
  #trouble;
  // Whether the part is also read while it is out of view.
  isAlwaysRead = false;

  constructor(id, source, load) {
    this.#section = element(id);
    this.#source = source;
    this.#load = load;
    this.#section.querySelector('.marks').append(...['age', 'failure', 'note'].map(paragraph));
    Part.all.push(this);
    new IntersectionObserver(changes => {
      this.#isInView = changes.at(-1).isIntersecting;
      this.refresh();
    }).observe(this.#section);
  }

  async refresh() {
    this.#stop();
    if (!this.#isInView && !this.isAlwaysRead || document.hidden || !cluster.wasAsked || user.mustSignIn) return;
    if (this.#source === Source.LEADER && !cluster.hasLeader) {
      if (this.#confirmed === undefined) this.note('This is shown when the node has a leader.');
      return;
    }
    const controller = this.#request = new AbortController();
    const timeout = setTimeout(() => controller.abort(), TIMEOUT_MILLIS);
    const failure = await this.#load(path => request(path, {signal: controller.signal}), this).then(() => undefined, reason => reason);
    clearTimeout(timeout);
    // A later refresh has taken over.
    if (controller !== this.#request) return;
    // Such a response stays the same until the reader does something, and each request would be an entry in the audit log.
    const isFinal = [400, 401, 403, 404].includes(failure?.status);
    this.#conclude(failure, isFinal);
    if (!isFinal) this.refreshIn(REFRESH_MILLIS);
    showBanner();
  }

  #conclude(failure, isFinal) {
    this.#trouble = failure && !isFinal ? failure.status ? failure.message : NO_RESPONSE : undefined;
    const isNotice = failure?.code === 'denied' || failure?.status === 404;
    if (!failure) {
      this.#confirmed = this.#source === Source.NODE || cluster.hasLeader ? Date.now() : cluster.lastLed;
    } else if (isFinal && failure.status !== 401) {
      this.clear();
      if (isNotice) this.note(printable(sentence(failure.message)));
    }
    const isError = isFinal && !isNotice && failure.status !== 401;
    show(this.#section.querySelector('.failure'), isError ? `This could not be read: ${failure.message}` : '');
  }

  // Takes the color from data that is not confirmed, and shows its age. Returns the cause, if this part is in view and knows one.
  mark() {
    const age = Date.now() - this.#confirmed;
    const isVouchedFor = this.#source === Source.NODE ? cluster.responds : cluster.hasLeader;
    const isStale = this.#confirmed !== undefined && (!isVouchedFor || this.#trouble !== undefined || age > STALE_MILLIS);
    this.#section.classList.toggle('stale', isStale);
    show(this.#section.querySelector('.age'), isStale ? `Not confirmed for at least ${duration(Math.max(1000, age))}.` : '');
    return this.#isInView && this.#trouble && `${this.#section.querySelector('h1, h2').textContent} could not be read: ${this.#trouble}.`;
  }

  refreshIn(millis) {
    this.#stop();
    this.#timer = setTimeout(() => this.refresh(), millis);
  }

  #stop() {
    clearTimeout(this.#timer);
    this.#request?.abort();
    this.#request = undefined;
  }

  clear() {
    this.#confirmed = this.#trouble = undefined;
    for (const table of this.#section.querySelectorAll('table')) this.fill([], table);
    this.note('');
  }

  note(text) {
    show(this.#section.querySelector('.note'), text);
  }

  // Shows rows of a key and cells. A cell is a text, or an object with a text, a style and an action. Rows and cells that stay keep the focus.
  fill(rows, table = this.#section.querySelector('table')) {
    const labels = [...table.tHead.rows[0].cells].map(head => head.textContent);
    const body = table.tBodies[0];
    const wanted = new Set(rows.map(row => row.key));
    for (const row of [...body.rows]) if (!wanted.has(row.balsaKey)) row.remove();
    rows.forEach(({key, cells}, index) => {
      let row = body.rows[index];
      if (row?.balsaKey !== key) {
        row = [...body.rows].find(other => other.balsaKey === key) ?? newRow(key, labels);
        body.insertBefore(row, body.rows[index] ?? null);
      }
      cells.forEach((cell, column) => fillCell(row.cells[column], typeof cell === 'object' ? cell : {text: cell}));
    });
    table.hidden = rows.length === 0;
  }
}

function newRow(key, labels) {
  const row = document.createElement('tr');
  row.setAttribute('role', 'row');
  row.balsaKey = key;
  labels.forEach((label, column) => {
    const cell = document.createElement(column === 0 ? 'th' : 'td');
    cell.setAttribute('role', column === 0 ? 'rowheader' : 'cell');
    if (column === 0) cell.scope = 'row';
    cell.dataset.label = label;
    row.append(cell);
  });
  return row;
}

function fillCell(cell, {text, style = '', action}) {
  cell.className = typeof text === 'number' ? 'number' : style;
  let target = cell;
  if (action) {
    if (!cell.firstElementChild) {
      const button = document.createElement('button');
      button.type = 'button';
      cell.append(button);
    }
    target = cell.firstElementChild;
    target.onclick = action;
  }
  show(target, typeof text === 'number' ? number(text) : style === 'value' ? text : printable(text));
  cell.classList.toggle('long', LONG_WORD.test(target.textContent));
}

function shortened(text) {
  const characters = [...text];
  return characters.length <= LONGEST_TEXT ? text : `${characters.slice(0, LONGEST_TEXT).join('')}…`;
}
