// The panels that show one lock, instance, partition group or saga of a list.
/* global Part, Source, addressOf, cluster, counted, duration, element, healthOf, link, number, pathOf, printable, shortened, show,
   weightOf */
/* exported groupPanel, instancePanel, lockPanel, sagaPanel */
'use strict';

// A part above a list, which is hidden until the reader opens an item. Closing it returns the focus to the button that opened it.
class Panel extends Part {
  #id;
  #opener;
  // The names that identify the open item, such as those of a service and its instance. They are also in the page's URL.
  names = [];

  // The list's input gets the focus if that button is gone.
  constructor(id, listId, source, load) {
    super(id, source, async (read, panel) => panel.names.length > 0 && load(read, panel));
    this.#id = id;
    element(`${id}-close`).addEventListener('click', () => {
      if (this.close()) (this.#opener?.isConnected ? this.#opener : element(`${listId}-prefix`)).focus();
    });
    link.follow(() => {
      const names = link.get(id);
      if (JSON.stringify(names) === JSON.stringify(this.names)) return;
      if (!(names.length > 0 ? this.open(names) : this.close())) link.set(id, this.names);
    });
  }

  // Whether the open item may go.
  mayLeave() {
    return true;
  }

  // Returns false if the reader wants to keep the open item.
  open(names, opener) {
    if (!this.mayLeave()) return false;
    if (opener && names.length > 0) link.remember();
    this.#opener = opener;
    this.setNames(names);
    this.reset();
    element(this.#id).hidden = false;
    element(`${this.#id}-title`).focus();
    this.refresh();
    return true;
  }

  // Forgets the item that was open.
  reset() {
    this.clear();
  }

  setNames(names) {
    this.names = names;
    link.set(this.#id, names);
    show(element(`${this.#id}-name`), names.map(printable).join('/') || '(new)');
  }

  // Returns false if the reader wants to keep the open item.
  close() {
    if (!this.mayLeave()) return false;
    element(this.#id).hidden = true;
    this.setNames([]);
    this.reset();
    this.refresh();
    return true;
  }
}

function modeOf({mode, permits, capacity}) {
  return mode === 'permits' ? `semaphore, ${number(permits)} of ${counted(capacity, 'permit')} taken` : mode;
}

function holdingOf({permits, count}, mode) {
  if (permits) return `holds ${counted(permits, 'permit')}`;
  return `${mode === 'shared' ? 'shares' : 'holds'} it${count > 1 ? `, ${number(count)} times` : ''}`;
}

function waitingOf({permits, mode}) {
  if (permits) return `waits for ${counted(permits, 'permit')}`;
  return mode === 'shared' ? 'waits to share it' : 'waits';
}

const lockPanel = new Panel('lock', 'locks', Source.LEADER, async (read, panel) => {
  const lock = await read(pathOf('/v1/lock', {name: panel.names[0]}));
  const {held, holders, waiters, holderCount, waiterCount} = lock;
  panel.fill([
    ...holders.map(holder => ({
      key: `holder ${holder.lease}`,
      cells: [
        holder.client, {text: holdingOf(holder, lock.mode), style: 'good'}, {text: String(holder.token), style: 'number'},
        duration(holder.heldMillis), duration(holder.remainingMillis), shortened(holder.data ?? ''),
      ],
    })),
    ...waiters.map((waiter, index) => ({
      key: `waiter ${index} ${waiter.session}`,
      cells: [
        waiter.client, waitingOf(waiter), '', waiter.waitingMillis === undefined ? '' : duration(waiter.waitingMillis),
        duration(waiter.remainingMillis), shortened(waiter.data ?? ''),
      ],
    })),
  ]);
  const hidden = holderCount + waiterCount - holders.length - waiters.length;
  panel.note(!held ? 'The lock is free.' : `Mode: ${modeOf(lock)}.${hidden > 0 ? ` Not shown: ${counted(hidden, 'more client')}.` : ''}`);
});

// Rows of a name and a value. Empty values are left out.
function properties(pairs) {
  return pairs.filter(([, value]) => (value ?? '') !== '').map(([name, value]) => ({key: name, cells: [name, value]}));
}

function entries(title, object) {
  return Object.entries(object).map(([name, text]) => [`${title}: ${name}`, {text, style: 'value'}]);
}

const instancePanel = new Panel('instance', 'services', Source.REPLICA, async (read, panel) => {
  const [name, id] = panel.names;
  const {services: [instance]} = await read(pathOf('/v1/services', {name, id, consistency: cluster.consistency}));
  panel.note(instance ? '' : 'The instance is no longer registered.');
  panel.fill(!instance ? [] : properties([
    ['Address', addressOf(instance)],
    ['Version', instance.version],
    ['Health', healthOf(instance)],
    ['Weight', weightOf(instance) || '0: load balancers send it no calls'],
    ...entries('Metadata', instance.metadata),
  ]));
});

const STEP_STATES = {
  to_do: {text: 'to do', style: 'muted'},
  done: {text: 'done', style: 'good'},
  uncertain: {text: 'outcome unknown', style: 'bad'},
};

const groupPanel = new Panel('group', 'groups', Source.LEADER, async (read, panel) => {
  const {partitions, instances} = await read(pathOf('/v1/partition', {name: panel.names[0]}));
  panel.note('');
  panel.fill(partitions.map(partition => ({
    key: String(partition.number),
    cells: [
      String(partition.number), partition.owner ?? {text: 'unowned', style: 'bad'}, {text: String(partition.token ?? ''), style: 'number'},
      {text: shortened(partition.checkpoint ?? ''), style: 'number'}, number(partition.moves),
      partition.next ? `assigned to ${partition.next}` : {text: shortened(partition.failure ?? ''), style: 'bad'},
    ],
  })));
  panel.fill(instances.map((instance, index) => ({
    key: `${index} ${instance.id}`,
    cells: [
      instance.id, instance.remainingMillis ? `${instance.state}, ${duration(instance.remainingMillis)} left` : instance.state,
      number(instance.owned), number(instance.requestedCount),
    ],
  })), element('group-instances'));
});

const sagaPanel = new Panel('saga', 'sagas', Source.LEADER, async (read, panel) => {
  const saga = await read(pathOf('/v1/saga', {name: panel.names[0], id: panel.names[1]}));
  panel.note('');
  const time = text => text && new Date(text).toLocaleString();
  const failures = saga.failures ? `, after ${counted(saga.failures, 'failed attempt')}` : '';
  panel.fill(saga.steps.map((step, index) => ({
    key: step.name,
    cells: [
      `${index + 1}. ${step.name}`,
      STEP_STATES[step.state] ?? step.state,
      step.final ? 'no' : 'yes',
      step.name === saga.step ? `${saga.state} here${failures}` : '',
    ],
  })));
  panel.fill(properties([
    ['State', {text: saga.state, style: saga.state === 'waiting' ? 'bad' : ''}],
    ['Error', saga.error],
    ['Compensated because', saga.reason],
    ['Started', time(saga.started)],
    ['Next attempt', time(saga.nextAttempt)],
    ['Ended', time(saga.ended)],
    ['Input', saga.input && {text: saga.input, style: 'value'}],
    ...entries('Data', saga.data),
  ]), element('saga-properties'));
});
