// The lists of locks, services, partition groups and sagas, and what they share with that of keys: filters and pages.
/* global Count, Part, Source, TYPING_MILLIS, cluster, duration, element, groupPanel, instancePanel, link, lockPanel, modeOf, nameCell, number,
   pathOf, prefixesFor, printable, replaceInput, sagaPanel, sentence, shortened */
/* exported GROUP_PREFIX, SAGA_PREFIX */
'use strict';

const PAGE_ROWS = 100;
// Balsa keeps its records of sagas and partition groups under these prefixes of keys.
const SAGA_PREFIX = 'saga/';
const GROUP_PREFIX = 'partition/';

// A part that shows one page of what matches its filter. The navigation offers it only to a user who may see some of it.
class List extends Part {
  #id;
  #options;
  // What the link asks for, as {prefix, isUrgent, after, page}. The rows on the page always belong to it. A later page
  // without `after` is searched for.
  #filter;
  // The parameter "after" of the pages that the reader has seen with this filter, by their numbers.
  #starts = new Map();
  #nextStart;

  // `readable` returns the prefixes that the user may list. `load` gets the filter, and returns {rows, last, note}, with `last` if a page
  // follows. `none` says that nothing exists, and `what` and `urgent` name the rows, and those that need attention. Those are a fault,
  // unless `isUrgentNormal`. `onFilter` gets each new filter.
  constructor(id, source, options) {
    super(id, source, (read, list) => list.#loadPage(read));
    this.#id = id;
    this.#options = options;
    const count = options.urgent && new Count(id, source, read => this.#countUrgent(read));
    this.#control('prefix').form.addEventListener('submit', event => event.preventDefault());
    this.#control('prefix').form.addEventListener('input', () => this.#applyForm(TYPING_MILLIS));
    this.#control('next').addEventListener('click', () => this.#turnTo(this.#filter.page + 1, this.#nextStart));
    this.#control('previous').addEventListener('click', () => this.#turnTo(this.#filter.page - 1, this.#starts.get(this.#filter.page - 1)));
    document.addEventListener('rightschange', () => {
      element(`to-${id}`).hidden = options.readable().length === 0;
      count?.refresh();
    });
    // The link then resets the filter.
    document.addEventListener('userchange', () => {
      replaceInput(`${id}-prefix`, this.#filter.prefix);
      this.#starts = new Map([[1, '']]);
    });
    link.follow(() => this.#followLink(0));
  }

  #control(name) {
    return element(`${this.#id}-${name}`);
  }

  showPrefix(prefix) {
    link.remember();
    this.#control('prefix').value = prefix;
    this.#control('title').focus();
    this.#applyForm(0);
  }

  #applyForm(delayMillis) {
    link.set(this.#id, [this.#control('prefix').value].filter(Boolean));
    link.set(`${this.#id}.only`, this.#control('urgent')?.checked ? ['attention'] : []);
    this.#setPage(1, undefined, delayMillis);
  }

  #turnTo(page, after) {
    link.remember();
    // The button that had the focus goes.
    this.#control('title').focus();
    this.#setPage(page, after, 0);
  }

  #setPage(page, after, delayMillis) {
    this.#linkPage(page, after);
    this.#followLink(delayMillis);
  }

  #linkPage(page, after) {
    link.set(`${this.#id}.page`, page > 1 ? [String(page)] : []);
    link.set(`${this.#id}.after`, after ? [after] : []);
  }

  // The node lists only forwards, so a reader who has come by a link gets to the page before by way of all earlier ones.
  async #findStart(read) {
    const filter = this.#filter;
    let page = Math.max(...[...this.#starts.keys()].filter(known => known <= filter.page));
    for (; page < filter.page; page++) {
      const {last} = await this.#options.load(read, {...filter, after: this.#starts.get(page)});
      if (last === undefined) break;
      this.#starts.set(page + 1, last);
    }
    Object.assign(filter, {page, after: this.#starts.get(page)});
    this.#linkPage(page, filter.after);
    this.#control('previous').hidden = page === 1;
  }

  #followLink(delayMillis) {
    const [prefix, only, page, after] = ['', '.only', '.page', '.after'].map(name => link.get(this.#id + name)[0] ?? '');
    const isUrgent = Boolean(only && this.#options.urgent);
    const filter = {prefix, isUrgent, after, page: Math.max(after ? 2 : 1, Number.parseInt(page) || 0)};
    if (JSON.stringify(filter) === JSON.stringify(this.#filter)) return;
    if (prefix !== this.#filter?.prefix || isUrgent !== this.#filter.isUrgent) this.#starts = new Map([[1, '']]);
    this.#filter = filter;
    if (after) this.#starts.set(filter.page, after);
    if (this.#control('prefix').value !== prefix) this.#control('prefix').value = prefix;
    if (this.#options.urgent) this.#control('urgent').checked = isUrgent;
    this.#options.onFilter?.(filter);
    this.clear();
    this.refreshIn(delayMillis);
  }

  clear() {
    super.clear();
    this.#control('previous').hidden = this.#filter.page === 1;
    this.#control('next').hidden = true;
  }

  async #loadPage(read) {
    const {readable, load, outside} = this.#options;
    const filter = this.#filter;
    const mayList = readable().some(prefix => filter.prefix.startsWith(prefix));
    if (mayList && filter.page > 1 && !filter.after) await this.#findStart(read);
    const {rows, last, note} = mayList ? await load(read, filter) : outside?.(filter) ?? {rows: [], note: this.#whyForbidden()};
    this.fill(rows);
    this.#nextStart = last;
    this.#control('next').hidden = last === undefined;
    const page = last === undefined && filter.page === 1 ? '' : `Page ${filter.page}.`;
    this.note([page, note ?? (rows.length === 0 && this.#whyEmpty(filter))].filter(Boolean).join(' '));
  }

  // Reads only what needs attention, and at most one page of it for each prefix that the user may list.
  async #countUrgent(read) {
    const {readable, load, urgent, isUrgentNormal} = this.#options;
    const prefixes = readable().filter((prefix, _, all) => !all.some(other => other !== prefix && prefix.startsWith(other)));
    const pages = await Promise.all(prefixes.map(prefix => load(read, {prefix, isUrgent: true, after: ''})));
    const count = pages.flatMap(page => page.rows).length;
    const text = pages.some(page => page.last !== undefined) ? `${count}+` : count > 0 ? String(count) : '';
    return {text, meaning: sentence(`${urgent}: ${text}`), isAlarming: !isUrgentNormal};
  }

  #whyForbidden() {
    const {readable, what} = this.#options;
    return readable().length === 0 ? `You have no permission to see ${what}.`
      : `You may see only names that begin with ${readable().map(printable).join(' or ')}. Type that above.`;
  }

  #whyEmpty({prefix, isUrgent, after}) {
    const {what, urgent, none} = this.#options;
    if (prefix === '' && !isUrgent && after === '') return none;
    return `There are no ${after && 'further '}${isUrgent ? urgent : what}${prefix && ' with this prefix'}.`;
  }
}

// The prefixes that the user may read among the keys below a root, without the root.
function readableBelow(root) {
  return prefixesFor('read', 'write').filter(prefix => prefix.startsWith(root) || root.startsWith(prefix)).map(prefix => prefix.slice(root.length));
}

new List('locks', Source.LEADER, {
  what: 'locks',
  urgent: 'locks with waiters',
  isUrgentNormal: true,
  none: 'No lock is held.',
  readable: () => prefixesFor('read', 'lock'),
  async load(read, {prefix, isUrgent, after}) {
    const {locks, last} = await read(pathOf('/v1/locks', {prefix, after, withWaiters: isUrgent}));
    const rows = locks.map(lock => ({
      key: lock.name,
      cells: [
        {text: lock.name, action: event => lockPanel.open([lock.name], event.target)},
        nameCell(lock.holders[0].client + (lock.holderCount > 1 ? ` and ${lock.holderCount - 1} more` : '')),
        {text: String(lock.holders[0].token), style: 'number'},
        duration(lock.holders[0].heldMillis),
        lock.waiterCount,
        modeOf(lock),
      ],
    }));
    return {rows, last};
  },
});

// As ServiceInstance.weight().
function weightOf({metadata: {weight}}) {
  return /^\+?\d+$/.test(weight) && Number(weight) <= 65_535 ? Number(weight) : 1;
}

function addressOf({address, port}) {
  if (!port) return address;
  return `${address.includes(':') && !address.startsWith('[') ? `[${address}]` : address}:${port}`;
}

function healthOf({status, checkFailure}) {
  const why = checkFailure === undefined ? 'it says so itself' : `its check fails${checkFailure && `: ${checkFailure}`}`;
  return {text: status === 'unhealthy' ? `${status}, ${why}` : status, style: {healthy: 'good', unhealthy: 'bad'}[status]};
}

new List('services', Source.REPLICA, {
  what: 'services',
  urgent: 'unhealthy instances',
  none: 'No service is registered.',
  readable: () => prefixesFor('read', 'register'),
  async load(read, {prefix, isUrgent, after}) {
    // The cluster grants the list of one service, or that of all.
    const maySearch = prefixesFor('read', 'register').includes('');
    const {services, last} = await read(
      pathOf('/v1/services', {[maySearch ? 'prefix' : 'name']: prefix, after, unhealthyOnly: isUrgent, consistency: cluster.consistency}));
    const rows = services.map(service => ({
      key: JSON.stringify([service.name, service.id]),
      cells: [
        nameCell(service.name), {text: service.id, action: event => instancePanel.open([service.name, service.id], event.target)},
        nameCell(addressOf(service)), nameCell(service.version), weightOf(service), healthOf(service),
      ],
    }));
    return {rows, last, note: maySearch || rows.length > 0 ? undefined : 'Nothing matches. With your rights, type the whole name of a service.'};
  },
});

new List('groups', Source.LEADER, {
  what: 'groups',
  urgent: 'groups with unowned or failing partitions',
  none: 'There is no partition group.',
  readable: () => readableBelow(GROUP_PREFIX),
  async load(read, {prefix, isUrgent, after}) {
    // The node lists all groups at once, and bounds their size.
    const groups = (await read(pathOf('/v1/partitions', {prefix}))).groups
      .filter(group => group.name > after && (!isUrgent || group.unowned + group.failing > 0));
    const alarming = count => ({text: number(count), style: count > 0 ? 'bad' : ''});
    const rows = groups.slice(0, PAGE_ROWS).map(group => ({
      key: group.name,
      cells: [
        {text: group.name, action: event => groupPanel.open([group.name], event.target)},
        number(group.count), number(group.liveInstances), alarming(group.unowned), alarming(group.failing), number(group.moves),
      ],
    }));
    return {rows, last: groups.length > PAGE_ROWS ? rows.at(-1).key : undefined};
  },
});

new List('sagas', Source.LEADER, {
  what: 'sagas in flight',
  urgent: 'waiting sagas',
  none: 'No saga is in flight.',
  readable: () => readableBelow(SAGA_PREFIX),
  async load(read, {prefix, isUrgent, after}) {
    const {sagas, last} = await read(pathOf('/v1/sagas', {prefix, after, waitingOnly: isUrgent}));
    const rows = sagas.map(saga => ({
      key: `${saga.name}/${saga.id}`,
      cells: [
        {text: `${saga.name}/${saga.id}`, action: event => sagaPanel.open([saga.name, saga.id], event.target)},
        {text: saga.state, style: saga.state === 'waiting' ? 'bad' : ''}, nameCell(saga.step ?? ''),
        new Date(saga.started).toLocaleString(), shortened(saga.error ?? saga.reason ?? ''),
      ],
    }));
    const waits = sagas.some(saga => saga.state === 'waiting');
    return {rows, last, note: waits ? 'A saga that is waiting needs a decision: balsa saga retry, or balsa saga compensate.' : undefined};
  },
});
