// What is read again and again: the parts of a view with their tables, the counts of the navigation, and the marks of old data.
/* global NO_RESPONSE, REFRESH_MILLIS, TIMEOUT_MILLIS, abridged, cluster, duration, element, link, number, printable, request, sentence, show,
   showBanner, showCount, user, watchClusterNow */
/* exported Count, Part, nameCell */
'use strict';

// A read that takes longer makes its data count as old, also while it is still in flight.
const SLOW_MILLIS = 2 * REFRESH_MILLIS;
// Every view pays for the counts, so they are read less often than its own lists.
const COUNT_MILLIS = 10_000;
// Only a cell with such a word may break within words, so that it does not squeeze the other columns.
const LONG_WORD = /\S{21}/;
// In a table that would be cut off, such a word may break too.
const WIDE_WORD = /\S{11}/;

// Who vouches for the data of a part.
const Source = Object.freeze({
  // The node's own observations, which need no leader.
  NODE: 'node',
  // The node's copy of the state. Once it is loaded, it can be read without a leader, but is then not confirmed.
  REPLICA: 'replica',
  // A read would wait for a leader, so none is sent without one.
  LEADER: 'leader',
});

// Reads data at an interval, and knows how old it is. A subclass shows that in mark().
class Poller {
  static all = [];

  #source;
  #load;
  #intervalMillis;
  #timer;
  #request;
  // When the data on the page was last known to be current; undefined if there is no data.
  #confirmed;
  // Whether the data was read without a leader. The return of one does not make it current.
  #isUnconfirmed = false;
  // Why the last read has failed, if the next one may succeed.
  trouble;
  // The response to the last read, if it says that there is nothing to show.
  refusal;

  constructor(source, load, intervalMillis) {
    this.#source = source;
    this.#load = load;
    this.#intervalMillis = intervalMillis;
    Poller.all.push(this);
  }

  get isWanted() {
    return true;
  }

  get readsState() {
    return this.#source !== Source.NODE;
  }

  async refresh() {
    this.#stop();
    if (!this.isWanted || document.hidden || !cluster.wasAsked || user.mustSignIn || this.#whyUnreadable) return;
    const controller = this.#request = new AbortController();
    const timeout = setTimeout(() => controller.abort(), TIMEOUT_MILLIS);
    const options = {signal: controller.signal, generation: this.readsState && cluster.generation};
    const failure = await this.#load(path => request(path, options), this).then(() => undefined, reason => reason);
    clearTimeout(timeout);
    // A later refresh has taken over.
    if (controller !== this.#request) return;
    if (failure?.code === 'other_generation') {
      this.clear();
      this.refreshIn(this.#intervalMillis);
      watchClusterNow();
      return;
    }
    // Such a response stays the same until the reader or their rights change, and each request would be an entry in the audit log.
    const isFinal = [400, 401, 403, 414].includes(failure?.status);
    // What does not exist may be created at any time.
    const isRejected = isFinal && failure.status !== 401 || failure?.status === 404;
    if (isRejected) this.clear();
    if (!failure) {
      this.#isUnconfirmed = this.readsState && !cluster.hasLeader;
      this.#confirmed = this.#isUnconfirmed ? cluster.lastLed : Date.now();
    }
    this.refusal = isRejected ? failure : undefined;
    this.trouble = failure && !isFinal && !isRejected ? failure.status ? failure.message : NO_RESPONSE : undefined;
    if (!isFinal) this.refreshIn(this.#intervalMillis);
    showBanner();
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

  // Why no read is sent; undefined if the node's status allows one.
  get #whyUnreadable() {
    if (!this.readsState || !cluster.wasAsked) return undefined;
    const lacksLeader = this.#source === Source.LEADER && !cluster.hasLeader;
    if (cluster.isLoaded && !lacksLeader) return undefined;
    if (!cluster.responds) return cluster.rejection ?? NO_RESPONSE;
    if (lacksLeader) return 'the node has no leader';
    return `the node's data is not loaded yet${cluster.hasLeader ? '' : ': it needs a leader for that'}`;
  }

  get hasData() {
    return this.#confirmed !== undefined;
  }

  // Why the data can't be read at the moment; undefined if nothing is known against it.
  get obstacle() {
    return this.#whyUnreadable ?? this.trouble;
  }

  // The age of data that is not confirmed; undefined if it is current, or if there is none.
  get staleMillis() {
    if (!this.hasData) return undefined;
    const age = Date.now() - this.#confirmed;
    const isVouchedFor = this.readsState ? cluster.hasLeader && cluster.isLoaded && !this.#isUnconfirmed : cluster.responds;
    return isVouchedFor && !this.trouble && age <= this.#intervalMillis + SLOW_MILLIS ? undefined : Math.max(1000, age);
  }

  clear() {
    this.#confirmed = this.trouble = this.refusal = undefined;
  }
}

// What needs attention in a view. `load` returns the argument of showCount.
class Count extends Poller {
  #view;
  #found;

  constructor(view, source, load) {
    super(source, async (read, count) => {
      count.#found = await load(read);
    }, COUNT_MILLIS);
    this.#view = view;
    document.addEventListener('viewchange', () => link.view === view && this.refresh());
  }

  get isWanted() {
    return !element(`to-${this.#view}`).hidden;
  }

  mark() {
    const obstacle = this.refusal?.message ?? this.obstacle;
    showCount(this.#view, this.hasData ? this.#found : {text: obstacle ? '?' : '', meaning: `Not counted: ${obstacle}.`});
    element(`to-${this.#view}`).classList.toggle('stale', this.staleMillis !== undefined);
  }
}

function paragraph(style) {
  return Object.assign(document.createElement('p'), {className: style, hidden: style !== 'note'});
}

// A section of a view. It is read every two seconds while it is shown, and marked as old while that fails.
class Part extends Poller {
  #section;

  constructor(id, source, load) {
    super(source, load, REFRESH_MILLIS);
    this.#section = element(id);
    this.#section.querySelector('.marks').append(...['age', 'failure', 'absence', 'note'].map(paragraph));
    for (const event of ['viewchange', 'rightschange']) document.addEventListener(event, () => this.refresh());
  }

  get #isShown() {
    return this.#section.closest('[hidden]') === null;
  }

  get isWanted() {
    return this.#isShown;
  }

  // Takes the color from data that is not confirmed, and shows its age, or why there is none. Returns the cause for the banner, if any.
  mark() {
    const {staleMillis, refusal, obstacle} = this;
    const isError = refusal && refusal.code !== 'denied' && refusal.status !== 404;
    const absence = refusal ? printable(sentence(refusal.message)) : obstacle ? `Nothing is shown, since ${obstacle}.` : 'Loading…';
    this.#section.classList.toggle('stale', staleMillis !== undefined);
    show(this.#section.querySelector('.age'), staleMillis ? `Not confirmed for at least ${duration(staleMillis)}.` : '');
    show(this.#section.querySelector('.failure'), isError ? `This could not be read: ${printable(refusal.message)}` : '');
    show(this.#section.querySelector('.absence'), this.hasData || isError ? '' : absence);
    return this.#isShown && this.trouble && `${abridged(this.#section.querySelector('h2').textContent)} could not be read: ${this.trouble}.`;
  }

  clear() {
    super.clear();
    for (const table of this.#section.querySelectorAll('table')) this.fill([], table);
    this.note('');
    this.mark();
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
    if (table.hidden) table.classList.remove('tight');
    else fit(table);
  }
}

// A table stays tight while its rows change, so that its layout does not jump with each read.
function fit(table) {
  if (table.offsetWidth > table.closest('section').querySelector('.marks').offsetWidth) table.classList.add('tight');
}

addEventListener('resize', () => {
  for (const table of document.querySelectorAll('table')) {
    table.classList.remove('tight');
    fit(table);
  }
});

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

// A cell that is shortened if it is long, like one with an action.
function nameCell(text) {
  return {text, isName: true};
}

function fillCell(cell, {text, style = '', action, isName}) {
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
  const whole = typeof text === 'number' ? number(text) : style === 'value' ? text : printable(text);
  // The tooltip and the row's panel have the whole name.
  show(target, action || isName ? abridged(whole) : whole);
  if (target.textContent === whole) target.removeAttribute('title');
  else target.title = whole;
  cell.classList.toggle('long', LONG_WORD.test(target.textContent));
  cell.classList.toggle('wide', WIDE_WORD.test(target.textContent));
}
