// The panels that show one lock, instance, partition group or saga of a list.
/* global Part, duration, element, healthOf, isLed, number, printable, shortened, show, weightOf */
/* exported Panel, groupPanel, instancePanel, lockPanel, sagaPanel */
'use strict';

// A part that is hidden until the reader opens an item. Closing it returns the focus to the button that opened it.
class Panel extends Part {
  #id;
  #opener;
  item;
  mayClose = () => true;

  // The list's input gets the focus if that button is gone.
  constructor(id, inputId, load) {
    super(id, load);
    this.#id = id;
    element(`${id}-close`).addEventListener('click', () => {
      if (!this.mayClose()) return;
      element(id).hidden = true;
      (this.#opener?.isConnected ? this.#opener : element(inputId)).focus();
    });
  }

  open(title, item, opener) {
    this.item = item;
    this.#opener = opener;
    this.clear();
    show(element(`${this.#id}-name`), printable(title));
    element(this.#id).hidden = false;
    element(`${this.#id}-title`).focus();
    this.refresh();
  }
}

const lockPanel = new Panel('lock', 'locks-prefix', async (read, panel) => {
  if (!await isLed(read)) return;
  const {held, holders, waiters, holderCount, waiterCount} = await read(`/v1/lock?name=${encodeURIComponent(panel.item)}`);
  panel.fill([
    ...holders.map(holder => ({
      key: `holder ${holder.lease}`,
      cells: [
        holder.client, {text: 'holds it', style: 'good'}, {text: String(holder.token), style: 'number'}, duration(holder.heldMillis),
        duration(holder.remainingMillis), shortened(holder.data ?? ''),
      ],
    })),
    ...waiters.map((waiter, index) => ({
      key: `waiter ${index} ${waiter.session}`,
      cells: [
        waiter.client, 'waits', '', waiter.waitingMillis === undefined ? '' : duration(waiter.waitingMillis),
        duration(waiter.remainingMillis), shortened(waiter.data ?? ''),
      ],
    })),
  ]);
  const hidden = holderCount + waiterCount - holders.length - waiters.length;
  panel.note(!held ? 'The lock is free.' : hidden > 0 ? `${number(hidden)} more clients hold it or wait.` : '');
});

// Rows of a name and a value. Empty values are left out.
function properties(pairs) {
  return pairs.filter(([, value]) => (value ?? '') !== '').map(([name, value]) => ({key: name, cells: [name, value]}));
}

function entries(title, object) {
  return Object.entries(object).map(([name, text]) => [`${title}: ${name}`, {text, style: 'value'}]);
}

const instancePanel = new Panel('instance', 'services-name', async (read, panel) => {
  const {name, id} = panel.item;
  const {services, more} = await read(`/v1/services?name=${encodeURIComponent(name)}&consistency=local`);
  const instance = services.find(other => other.id === id);
  panel.note(instance ? '' : more ? 'The instance is not among the first 100 of its service.' : 'The instance is no longer registered.');
  panel.fill(!instance ? [] : properties([
    ['Address', `${instance.address}:${instance.port}`],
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

const groupPanel = new Panel('group', 'groups-prefix', async (read, panel) => {
  if (!await isLed(read)) return;
  const {partitions, instances} = await read(`/v1/partition?name=${encodeURIComponent(panel.item)}`);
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

const sagaPanel = new Panel('saga', 'sagas-name', async (read, panel) => {
  if (!await isLed(read)) return;
  const saga = await read(`/v1/saga?name=${encodeURIComponent(panel.item.name)}&id=${encodeURIComponent(panel.item.id)}`);
  const time = text => text && new Date(text).toLocaleString();
  const failures = saga.failures ? `, after ${number(saga.failures)} failed ${saga.failures === 1 ? 'attempt' : 'attempts'}` : '';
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
