// Shows the cluster as the node of this page knows it. All texts of users are set as text, never as HTML.
'use strict';

const REFRESH_MILLIS = 2000;
const TIMEOUT_MILLIS = 10_000;
const SILENT_MILLIS = 2000;
// While a reader types, not each letter is a request.
const TYPING_MILLIS = 200;
const LONGEST_TEXT = 200;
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
  if (target.matches('.failure, .advice')) target.hidden = text === '';
}

// ---- requests ------------------------------------------------------------------------------------------------------

class Refusal extends Error {
  constructor(status, {error, code, revision}) {
    super(error);
    this.status = status;
    this.revision = revision;
    this.code = code;
  }
}

function reasonIn(text) {
  try {
    return {error: text, ...JSON.parse(text)};
  } catch {
    return {error: text.trim()};
  }
}

async function request(path, options) {
  // Without the origin, the path would have the password in it if the address of the page has one, and fetch refuses that.
  // The path is relative to the page, since a reverse proxy may serve it under a prefix.
  const response = await fetch(new URL(`.${path}`, location.origin + location.pathname), options);
  const text = await response.text();
  if (!response.ok) throw new Refusal(response.status, reasonIn(text));
  return JSON.parse(text);
}

function explain(failure, canBeNarrowed) {
  if (failure.status === 401) return 'You are not logged in. Reload the page, and enter your name and password.';
  if (failure.status === 403 && failure.code !== 'needs_tls') {
    return `You have no right to see this: ${failure.message}.${canBeNarrowed ? ' If you may read some names, type the beginning of them above.' : ''}`;
  }
  if (failure instanceof Refusal) return `This could not be read: ${failure.message}`;
  return 'This is not up to date: the node does not answer. It may have stopped. The page goes on asking.';
}

// A part of the page. It is read again every two seconds, as long as it is in view.
class Part {
  #section;
  #load;
  #timer;
  #request;
  #isInView = false;

  constructor(id, load) {
    this.#section = element(id);
    this.#load = load;
    new IntersectionObserver(changes => {
      this.#isInView = changes.at(-1).isIntersecting;
      this.refresh();
    }).observe(this.#section);
    document.addEventListener('visibilitychange', () => this.refresh());
  }

  async refresh() {
    this.#stop();
    if (!this.#isInView || document.hidden) return;
    const controller = this.#request = new AbortController();
    const timeout = setTimeout(() => controller.abort(), TIMEOUT_MILLIS);
    let failure;
    try {
      await this.#load(path => request(path, {signal: controller.signal}), this);
    } catch (reason) {
      failure = reason;
    }
    clearTimeout(timeout);
    // A later refresh has taken over.
    if (controller !== this.#request) return;
    show(this.#section.querySelector('.failure'), failure ? explain(failure, this.#section.querySelector('input[type=search]') !== null) : '');
    if ([401, 403, 404].includes(failure?.status)) {
      // The answer stays the same until the reader does something, and each request would be an entry in the audit log.
      this.clear();
    } else {
      this.#timer = setTimeout(() => this.refresh(), REFRESH_MILLIS);
    }
  }

  refreshAfterTyping() {
    this.#stop();
    this.#timer = setTimeout(() => this.refresh(), TYPING_MILLIS);
  }

  #stop() {
    clearTimeout(this.#timer);
    this.#request?.abort();
    this.#request = undefined;
  }

  isEmpty() {
    return this.#section.querySelector('table').hidden;
  }

  clear() {
    if (!this.#section.querySelector('table')) return;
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
}

function shortened(text) {
  const characters = [...text];
  return characters.length <= LONGEST_TEXT ? text : `${characters.slice(0, LONGEST_TEXT).join('')}…`;
}

// ---- parts ---------------------------------------------------------------------------------------------------------

let hasLeader = true;
// Whether the node takes no part in the cluster, for example because it was removed.
let isExcluded = false;

async function readStatus(read) {
  const status = await read('/v1/status');
  hasLeader = Boolean(status.leader);
  isExcluded = Boolean(status.excluded);
  return status;
}

// Whether it makes sense to ask for locks. Without a leader, such a request would wait for one.
async function isLed(read) {
  return hasLeader || Boolean((await readStatus(read)).leader);
}

new Part('cluster', async read => {
  const status = await readStatus(read);
  const time = duration(status.leaderUnchangedMillis);
  // A learner can't tell a lost quorum from its own isolation.
  const isCutOff = !hasLeader && (await read('/v1/members')).members.some(({id, role}) => id === status.id && role === 'learner');
  show(element('cluster-name'), status.cluster);
  document.title = `${hasLeader ? '' : 'No leader – '}Balsa ${status.cluster}`;
  show(element('summary'), hasLeader ? `${status.leader} leads` : 'There is no leader');
  const state = status.stateBytes === undefined
    ? '' : ` The state takes ${megabytes(status.stateBytes)} of ${megabytes(status.maxStateBytes)} MB.`;
  const more = hasLeader ? `for ${time}, in term ${status.term}.`
    : isExcluded ? `for this node. ${sentence(status.excluded)}`
      : isCutOff ? `for this node, for ${time}. It does not vote, so the cluster may still work: open the console of a voter.`
        : `for ${time}. Nothing is lost, but the cluster takes no writes and grants no locks.`;
  show(element('details'), `${more} This is the page of ${status.id}.${state}`);
  await showHealth(read);
});

// The headline says what `balsa health` says. It has a colour only while that is known.
async function showHealth(read) {
  try {
    const {healthy, summary, problems, warnings} = await read('/v1/health?report=true');
    show(element('health'), printable(sentence(summary)));
    element('health').className = healthy ? 'good' : 'bad';
    show(element('health-details'), [...problems, ...warnings].map(sentence).map(printable).join(' '));
  } catch (failure) {
    element('health').className = '';
    throw failure;
  }
}

function sentence(text) {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;
}

function megabytes(bytes) {
  return (bytes / 1e6).toLocaleString('en', {maximumFractionDigits: 1});
}

function stateOf(member) {
  if (member.silentMillis >= SILENT_MILLIS) return {text: `silent for ${duration(member.silentMillis)}`, style: 'bad'};
  if (!member.reachable) return {text: 'not connected', style: 'bad'};
  if (member.mode === 'snapshot') return {text: 'receives a snapshot'};
  return {text: 'connected', style: 'good'};
}

function adviceWithoutLeader(members) {
  const voters = members.filter(member => member.role !== 'learner');
  const missing = voters.filter(member => !member.reachable).map(member => `${member.id} (${member.address})`);
  if (missing.length === 0) {
    return 'All voters are connected. An election usually takes a second. If this lasts, look at the logs of the nodes:'
      + ' they may not reach each other, need further voters for a membership change, or have slow disks.';
  }
  return `There is no connection to ${missing.join(' and ')}. ${quorum(voters)}.`
    + ' Start the missing nodes, or repair the network between them.';
}

function quorum(voters) {
  if (voters.every(voter => voter.role === 'voter')) {
    return `${Math.floor(voters.length / 2) + 1} of the ${voters.length} voters must run and reach each other`;
  }
  const without = role => voters.filter(voter => voter.role !== role).map(voter => voter.id).join(', ');
  return `A majority of ${without('leaving')} and of ${without('entering')} must run and reach each other,`
    + ' because a membership change is in flight';
}

new Part('members', async (read, part) => {
  const {members} = await read('/v1/members');
  part.fill(members.map(member => ({
    key: member.id,
    cells: [
      member.id,
      member.leader ? {text: 'leader', style: 'good'} : member.role,
      member.address,
      member.clientAddress ?? '',
      stateOf(member),
      member.matchIndex ?? '',
      member.entriesBehind ?? '',
      Object.entries(member.metadata ?? {}).map(([key, value]) => `${key}=${value}`).join(', '),
    ],
  })));
  show(element('advice'), isExcluded || members.length === 0 || members.some(member => member.leader) ? '' : adviceWithoutLeader(members));
});

const locks = new Part('locks', async (read, part) => {
  if (!await isLed(read)) {
    part.note(`There is no leader${part.isEmpty() ? '. Locks are listed again when there is one.' : ', so this list is from before.'}`);
    return;
  }
  const found = await read(`/v1/locks?prefix=${encodeURIComponent(element('locks-prefix').value)}`);
  part.fill(found.locks.map(lock => ({
    key: lock.name,
    cells: [
      {text: lock.name, action: event => lockPanel.open(lock.name, lock.name, event.target)},
      lock.holders[0].client + (lock.holderCount > 1 ? ` and ${lock.holderCount - 1} more` : ''),
      {text: String(lock.holders[0].token), style: 'number'},
      duration(lock.holders[0].heldMillis),
      lock.waiterCount,
    ],
  })));
  part.note(noteOf(found, found.locks.length, 'locks', 'No lock is held.', 'locks-prefix'));
});

function noteOf({more}, count, what, none, prefix) {
  if (more) return `These are the first ${count} ${what}. Type more of the beginning to see others.`;
  if (count > 0) return '';
  return element(prefix).value === '' ? none : `There are no ${what} with this beginning.`;
}

// As ServiceInstance.weight().
function weightOf({metadata: {weight}}) {
  return /^\+?\d+$/.test(weight) && Number(weight) <= 65_535 ? Number(weight) : 1;
}

function healthOf({status, checkFailure}) {
  const why = checkFailure === undefined ? 'it says so itself' : `its check fails${checkFailure && `: ${checkFailure}`}`;
  return {text: status === 'unhealthy' ? `${status}, ${why}` : status, style: {healthy: 'good', unhealthy: 'bad'}[status]};
}

const services = new Part('services', async (read, part) => {
  const name = element('services-name').value;
  const found = await read(`/v1/services?consistency=local${name === '' ? '' : `&name=${encodeURIComponent(name)}`}`);
  part.fill(found.services.map(service => ({
    key: JSON.stringify([service.name, service.id]),
    cells: [
      service.name, {text: service.id, action: event => instancePanel.open(`${service.name}/${service.id}`, service, event.target)},
      `${service.address}:${service.port}`, service.version, weightOf(service), healthOf(service),
    ],
  })));
  if (found.more) part.note('These are the first 100 instances.');
  else part.note(found.services.length > 0 ? '' : name === '' ? 'No service is registered.' : 'This service has no instances.');
});

const groups = new Part('groups', async (read, part) => {
  if (!await isLed(read)) {
    part.note(`There is no leader${part.isEmpty() ? '. Partitions are listed again when there is one.' : ', so this list is from before.'}`);
    return;
  }
  const found = await read(`/v1/partitions?prefix=${encodeURIComponent(element('groups-prefix').value)}`);
  const alarming = count => ({text: number(count), style: count > 0 ? 'bad' : ''});
  part.fill(found.groups.map(group => ({
    key: group.name,
    cells: [
      {text: group.name, action: event => groupPanel.open(group.name, group.name, event.target)},
      number(group.count), number(group.liveInstances), alarming(group.unowned), alarming(group.failing), number(group.moves),
    ],
  })));
  part.note(found.groups.length > 0 ? '' : 'There is no partition group.');
});

const sagas = new Part('sagas', async (read, part) => {
  if (!await isLed(read)) {
    part.note(`There is no leader${part.isEmpty() ? '. Sagas are listed again when there is one.' : ', so this list is from before.'}`);
    return;
  }
  const name = element('sagas-name').value;
  const found = await read(`/v1/sagas?name=${encodeURIComponent(name)}`);
  part.fill(found.sagas.map(saga => ({
    key: `${saga.name}/${saga.id}`,
    cells: [
      {text: `${saga.name}/${saga.id}`, action: event => sagaPanel.open(`${saga.name}/${saga.id}`, saga, event.target)},
      {text: saga.state, style: saga.state === 'waiting' ? 'bad' : ''}, saga.step ?? '',
      new Date(saga.started).toLocaleString(), shortened(saga.error ?? saga.reason ?? ''),
    ],
  })));
  if (found.sagas.some(saga => saga.state === 'waiting')) {
    part.note('A saga that is waiting needs a decision: balsa saga retry, or balsa saga compensate.');
  } else if (found.more) part.note('These are the first 100 sagas.');
  else part.note(found.sagas.length > 0 ? '' : 'No saga is in flight.');
});

new Part('leaders', async (read, part) => {
  const {leaders, leaderlessMillis} = await read('/v1/leaders');
  part.fill(leaders.map(({leader, term, began, ledMillis, leaderlessBeforeMillis}) => ({
    key: `${began} ${term}`,
    cells: [leader, term, new Date(began).toLocaleString(), duration(ledMillis), duration(leaderlessBeforeMillis)],
  })));
  part.note(leaderlessMillis
    ? `There has been no leader for ${duration(leaderlessMillis)}.`
    : 'As this node has seen it since it started.');
});

for (const [id, part] of [['locks-prefix', locks], ['services-name', services], ['groups-prefix', groups], ['sagas-name', sagas]]) {
  element(id).addEventListener('input', () => part.refreshAfterTyping());
  element(id).form.addEventListener('submit', event => event.preventDefault());
}
