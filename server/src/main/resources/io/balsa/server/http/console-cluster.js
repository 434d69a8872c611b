// The cluster as the node of this page knows it: the banner, its health, the members and the leaders.
/* global NO_GENERATION, NO_RESPONSE, Part, Poller, REFRESH_MILLIS, SLOW_MILLIS, Source, TIMEOUT_MILLIS, duration, element, printable, readUser,
   request, sentence, show, showCount, user */
/* exported watchClusterNow */
'use strict';

const SILENT_MILLIS = 2000;
const MARK_MILLIS = 500;

// What the last request for the node's status has shown.
const cluster = {
  wasAsked: false,
  responds: false,
  // The node's reason if it has rejected the request, for example because it is starting.
  rejection: undefined,
  // False also if the node does not respond.
  hasLeader: false,
  // Whether the node's copy of the state may be read. After a start, it is empty or partial until a leader says what is committed.
  isLoaded: false,
  // Only a read that a leader has confirmed is current, since a node that knows a leader may still be far behind it.
  consistency: 'local',
  // That of all data on the page. A cluster that loses its data issues the same revisions again, in another generation.
  generation: undefined,
  // Whether the node takes no part in the cluster, for example because it was removed.
  isExcluded: false,
  // The latest time at which the node can have had a leader. Until it says so, nothing is confirmed since the page has loaded.
  lastLed: Date.now(),
  name: '',
  nodeId: '',
  // Why nothing can be confirmed, as {title, text}; undefined while all is well.
  outage: undefined,
};

let clusterTimer;
let clusterRequest;

// Reads the status, in every view. The parts depend on it.
async function watchCluster() {
  clearTimeout(clusterTimer);
  clusterRequest?.abort();
  clusterRequest = undefined;
  if (document.hidden || user.mustSignIn) return;
  const controller = clusterRequest = new AbortController();
  const isCurrent = () => controller === clusterRequest && !user.mustSignIn;
  let isLate = false;
  // A late response is still awaited, since it tells how old the node's data is.
  const deadline = setTimeout(() => {
    isLate = true;
    if (isCurrent() && (cluster.responds || !cluster.wasAsked)) changeCluster(() => noteFailure({}));
  }, SLOW_MILLIS);
  const timeout = setTimeout(() => controller.abort(), TIMEOUT_MILLIS);
  const found = await readStatus(path => request(path, {signal: controller.signal})).catch(failure => ({failure}));
  clearTimeout(deadline);
  clearTimeout(timeout);
  if (!isCurrent()) return;
  clusterRequest = undefined;
  changeCluster(() => found.failure ? noteFailure(found.failure) : noteStatus(found, isLate));
  clusterTimer = setTimeout(watchCluster, REFRESH_MILLIS);
}

// A read in flight goes on, so that repeated calls can't starve a slow one.
function watchClusterNow() {
  if (clusterRequest === undefined) watchCluster();
}

function refreshAll() {
  for (const poller of Poller.all) poller.refresh();
}

function changeCluster(change) {
  const before = {...cluster};
  change();
  cluster.wasAsked = true;
  if (cluster.generation !== before.generation) {
    for (const poller of Poller.all) if (poller.readsState) poller.clear();
  }
  if (['wasAsked', 'responds', 'hasLeader', 'isLoaded', 'consistency', 'generation'].some(fact => cluster[fact] !== before[fact])) refreshAll();
  showBanner();
}

async function readStatus(read) {
  const status = await read('/v1/status');
  // A learner can't tell a lost quorum from its own isolation.
  const isCutOff = !status.leader && (await read('/v1/members')).members.some(({id, role}) => id === status.id && role === 'learner');
  const isLoaded = await hasLoaded(status, read);
  // Unlike the status, this may be rejected under load. The rights then stay as they were.
  await readUser(read).catch(() => undefined);
  return {status, isCutOff, isLoaded};
}

async function hasLoaded({leader, generation, commitIndex, lastApplied, lastIndex, snapshotIndex}, read) {
  const hasAppliedAll = lastApplied > 0 && lastApplied >= commitIndex;
  // With a leader, a read waits for whatever the node still lacks.
  if (leader) return generation !== undefined || hasAppliedAll;
  // A node starts from its snapshot, and applies the log after it only once a leader has committed an entry.
  const hasReplayedLog = lastApplied > snapshotIndex || lastApplied === lastIndex;
  return generation !== undefined && hasAppliedAll && hasReplayedLog && (await read('/v1/leaders')).leaders.length > 0;
}

function noteFailure(failure) {
  const rejection = failure.status && failure.message;
  const text = `${sentence(rejection ?? NO_RESPONSE)} The page keeps trying; the console of another node may work.`;
  Object.assign(cluster, {
    responds: false, rejection, hasLeader: false, isLoaded: false, outage: {title: failure.status ? 'Unavailable' : 'No response', text},
  });
}

// A late status confirms nothing, so the page stays gray instead of changing its color with each response.
function noteStatus({status, isCutOff, isLoaded}, isLate) {
  const hasLeader = Boolean(status.leader);
  const consequence = status.excluded ? sentence(status.excluded)
    : isCutOff ? 'It does not vote, so the cluster may still work: open the console of a voter.'
      : 'Nothing is lost, but it takes no writes and grants no locks.';
  Object.assign(cluster, {
    responds: !isLate,
    rejection: undefined,
    hasLeader: hasLeader && !isLate,
    isLoaded,
    consistency: hasLeader ? 'linearizable' : 'local',
    generation: status.generation ?? (isLoaded ? NO_GENERATION : cluster.generation),
    isExcluded: Boolean(status.excluded),
    lastLed: Date.now() - (hasLeader ? 0 : status.leaderUnchangedMillis),
    name: status.cluster,
    nodeId: status.id,
    outage: !hasLeader ? {title: 'No leader', text: `Node ${status.id} has no leader. ${consequence}`}
      : isLate ? {title: 'Slow', text: `Node ${status.id} responds slowly; the console of another node may work.`} : undefined,
  });
  const state = status.stateBytes === undefined || !isLoaded
    ? '' : ` The state takes ${megabytes(status.stateBytes)} of ${megabytes(status.maxStateBytes)} MB.`;
  show(element('cluster-name'), status.cluster);
  show(element('summary'), hasLeader ? `${status.leader} leads` : 'There is no leader');
  show(element('details'), detailsOf(status) + state);
}

// Continues the summary. The time of a follower says nothing about the election, since the follower may have started later.
function detailsOf({id, leader, term, leaderUnchangedMillis}) {
  const time = duration(leaderUnchangedMillis);
  if (!leader) return `for this node, for at least ${time}. This is the page of ${id}.`;
  if (leader === id) return `for ${time}, in term ${term}. This is the page of ${id}.`;
  return `in term ${term}. This is the page of ${id}, which has been in contact with it for ${time};`
    + ` only the page of ${leader} says since when it leads.`;
}

// A node knows only since when it has heard from another leader, which may have led before this node started or could reach it.
function leadingTime(leader, millis) {
  return `${leader === cluster.nodeId ? '' : 'at least '}${duration(millis)}`;
}

// The banner and the title have the cause, and each part has its age. The banner's text stays the same, so a screen reader reads it once.
function showBanner() {
  if (user.mustSignIn) return;
  const trouble = Poller.all.map(part => part.mark()).find(Boolean);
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
    refreshAll();
  });
});

// The navigation and the title of every view show the health too.
class HealthPart extends Part {
  get isWanted() {
    return true;
  }

  mark() {
    element('to-overview').classList.toggle('stale', this.staleMillis !== undefined);
    return super.mark();
  }
}

// The headline says what `balsa health` says.
new HealthPart('cluster', Source.NODE, async read => {
  const {healthy, summary, problems, warnings} = await read('/v1/health?report=true');
  show(element('health'), printable(sentence(summary)));
  element('health').className = healthy ? 'good' : 'bad';
  show(element('health-details'), [...problems, ...warnings].map(sentence).map(printable).join(' '));
  // The lack of a leader is not among the problems.
  const count = Math.max(problems.length, healthy ? 0 : 1) + warnings.length;
  showCount('overview', {text: count > 0 ? String(count) : '', meaning: `Problems and warnings: ${count}`, isAlarming: !healthy});
});

function megabytes(bytes) {
  return (bytes / 1e6).toLocaleString('en', {maximumFractionDigits: 1});
}

// An open connection says little: that of a frozen node stays open for seconds. So it is green only if a leader vouches for the member.
function stateOf(member, hasLeader) {
  if (member.silentMillis >= SILENT_MILLIS) return {text: `silent for ${duration(member.silentMillis)}`, style: 'bad'};
  if (!member.reachable) return {text: 'not connected', style: 'bad'};
  if (member.responds === false) return {text: 'silent', style: 'bad'};
  if (member.knownLeader) return {text: member.knownLeader === member.id ? 'leads' : `follows ${member.knownLeader}`, style: 'bad'};
  if (member.mode === 'snapshot') return {text: 'receives a snapshot'};
  return {text: 'connected', style: hasLeader ? 'good' : ''};
}

function adviceWithoutLeader(members) {
  const voters = members.filter(member => member.role !== 'learner');
  const named = isSuch => voters.filter(isSuch).map(member => `${member.id} (${member.address})`).join(' and ');
  const [missing, silent] = [named(member => !member.reachable), named(member => member.responds === false)];
  if (missing || silent) {
    return [
      missing && `There is no connection to ${missing}.`, silent && `There is no response from ${silent}.`, `${quorum(voters)}.`,
      `${silent ? 'Resume or restart' : 'Start'} the missing nodes, or repair the network between them.`,
    ].filter(Boolean).join(' ');
  }
  const leader = voters.find(member => member.knownLeader)?.knownLeader;
  if (leader) return `Other voters know ${leader} as the leader, but this node does not hear it. If this lasts, repair the network between the two.`;
  return 'All voters are connected. An election usually takes a second. If this lasts, look at the logs of the nodes:'
    + ' they may not reach each other, need further voters for a membership change, or have slow disks.';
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
  const {members} = await read('/v1/members?probe=true');
  const hasLeader = members.some(member => member.leader);
  part.fill(members.map(member => ({
    key: member.id,
    cells: [
      member.id,
      member.leader ? {text: 'leader', style: 'good'} : member.role,
      member.address,
      member.clientAddress ?? '',
      stateOf(member, hasLeader),
      member.matchIndex ?? '',
      member.entriesBehind ?? '',
      Object.entries(member.metadata ?? {}).map(([key, value]) => `${key}=${value}`).join(', '),
    ],
  })));
  show(element('advice'), cluster.isExcluded || members.length === 0 || hasLeader ? '' : adviceWithoutLeader(members));
});

new Part('leaders', Source.NODE, async (read, part) => {
  const {leaders, leaderlessMillis} = await read('/v1/leaders');
  part.fill(leaders.map(({leader, term, began, ledMillis, leaderlessBeforeMillis}) => ({
    key: `${began} ${term}`,
    cells: [leader, term, new Date(began).toLocaleString(), leadingTime(leader, ledMillis), duration(leaderlessBeforeMillis)],
  })));
  part.note(leaderlessMillis
    ? `There has been no leader for at least ${duration(leaderlessMillis)}.`
    : 'As this node has seen it since it started.');
});
