// The cluster as the node of this page knows it: the banner, the header, the members and the leaders.
/* global NO_RESPONSE, Part, REFRESH_MILLIS, STALE_MILLIS, Source, duration, element, printable, readUser, request, sentence, show, user */
'use strict';

const SILENT_MILLIS = 2000;
const MARK_MILLIS = 500;

// What the last request for the node's status has shown.
const cluster = {
  wasAsked: false,
  responds: false,
  // False also if the node does not respond.
  hasLeader: false,
  // Whether the node takes no part in the cluster, for example because it was removed.
  isExcluded: false,
  // The latest time at which the node can have had a leader.
  lastLed: undefined,
  name: '',
  // Why nothing can be confirmed, as {title, text}; undefined while all is well.
  outage: undefined,
};

let clusterTimer;
let clusterRequest;

// Reads the status, wherever the page is scrolled to. The parts depend on it.
async function watchCluster() {
  clearTimeout(clusterTimer);
  clusterRequest?.abort();
  clusterRequest = undefined;
  if (document.hidden || user.mustSignIn) return;
  const controller = clusterRequest = new AbortController();
  const timeout = setTimeout(() => controller.abort(), STALE_MILLIS - REFRESH_MILLIS);
  const read = path => request(path, {signal: controller.signal});
  const found = await readStatus(read).catch(failure => ({failure}));
  clearTimeout(timeout);
  if (controller !== clusterRequest || user.mustSignIn) return;
  const before = {...cluster};
  if (found.failure) noteFailure(found.failure);
  else noteStatus(found.status, found.isCutOff);
  cluster.wasAsked = true;
  if (['wasAsked', 'responds', 'hasLeader'].some(fact => cluster[fact] !== before[fact])) for (const part of Part.all) part.refresh();
  showBanner();
  clusterTimer = setTimeout(watchCluster, REFRESH_MILLIS);
}

async function readStatus(read) {
  const status = await read('/v1/status');
  // Unlike the status, this may be rejected under load. The rights then stay as they were.
  await readUser(read).catch(() => undefined);
  // A learner can't tell a lost quorum from its own isolation.
  const isCutOff = !status.leader && (await read('/v1/members')).members.some(({id, role}) => id === status.id && role === 'learner');
  return {status, isCutOff};
}

function noteFailure(failure) {
  const text = `${sentence(failure.status ? failure.message : NO_RESPONSE)} The page keeps trying; the console of another node may work.`;
  Object.assign(cluster, {responds: false, hasLeader: false, outage: {title: failure.status ? 'Unavailable' : 'No response', text}});
}

function noteStatus(status, isCutOff) {
  const hasLeader = Boolean(status.leader);
  const time = duration(status.leaderUnchangedMillis);
  const consequence = status.excluded ? sentence(status.excluded)
    : isCutOff ? 'It does not vote, so the cluster may still work: open the console of a voter.'
      : 'Nothing is lost, but it takes no writes and grants no locks.';
  Object.assign(cluster, {
    responds: true,
    hasLeader,
    isExcluded: Boolean(status.excluded),
    lastLed: Date.now() - (hasLeader ? 0 : status.leaderUnchangedMillis),
    name: status.cluster,
    outage: hasLeader ? undefined : {title: 'No leader', text: `Node ${status.id} has no leader. ${consequence}`},
  });
  const state = status.stateBytes === undefined
    ? '' : ` The state takes ${megabytes(status.stateBytes)} of ${megabytes(status.maxStateBytes)} MB.`;
  show(element('cluster-name'), status.cluster);
  show(element('summary'), hasLeader ? `${status.leader} leads` : 'There is no leader');
  const since = hasLeader ? `for ${time}, in term ${status.term}` : `for this node, for at least ${time}`;
  show(element('details'), `${since}. This is the page of ${status.id}.${state}`);
}

// The banner and the title have the cause, and each part has its age. The banner's text stays the same, so a screen reader reads it once.
function showBanner() {
  if (user.mustSignIn) return;
  const trouble = Part.all.map(part => part.mark()).find(Boolean);
  const outage = cluster.outage ?? (trouble && {title: 'Not current', text: trouble});
  show(element('banner'), outage ? `${printable(outage.text)} What is gray may be out of date.` : '');
  const title = outage?.title ?? (element('health').className === 'bad' ? 'Not healthy' : '');
  document.title = `${title && `${title} – `}Balsa ${cluster.name}`;
}

document.addEventListener('DOMContentLoaded', () => {
  watchCluster();
  setInterval(showBanner, MARK_MILLIS);
  document.addEventListener('visibilitychange', () => {
    showBanner();
    watchCluster();
    for (const part of Part.all) part.refresh();
  });
});

// The headline says what `balsa health` says.
new Part('cluster', Source.NODE, async read => {
  const {healthy, summary, problems, warnings} = await read('/v1/health?report=true');
  show(element('health'), printable(sentence(summary)));
  element('health').className = healthy ? 'good' : 'bad';
  show(element('health-details'), [...problems, ...warnings].map(sentence).map(printable).join(' '));
}).isAlwaysRead = true;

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

new Part('members', Source.NODE, async (read, part) => {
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
  show(element('advice'), cluster.isExcluded || members.length === 0 || members.some(member => member.leader) ? '' : adviceWithoutLeader(members));
});

new Part('leaders', Source.NODE, async (read, part) => {
  const {leaders, leaderlessMillis} = await read('/v1/leaders');
  part.fill(leaders.map(({leader, term, began, ledMillis, leaderlessBeforeMillis}) => ({
    key: `${began} ${term}`,
    cells: [leader, term, new Date(began).toLocaleString(), duration(ledMillis), duration(leaderlessBeforeMillis)],
  })));
  part.note(leaderlessMillis
    ? `There has been no leader for at least ${duration(leaderlessMillis)}.`
    : 'As this node has seen it since it started.');
});
