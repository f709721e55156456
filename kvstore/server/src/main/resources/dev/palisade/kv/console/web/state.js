// Everything that the page knows, and what follows from it.

import { hlcMillis, text } from "./format.js";

const MOST_SECONDS = 180;
const MOST_EVENTS = 1000;

export const store = {
  members: new Map(), // By endpoint: what each node said last.
  figures: new Map(), // By endpoint: the last figures, and the rates since those before.
  seconds: [], // What all nodes did in each second.
  events: [], // Newest first.
  known: new Set(),
  fences: null,
  leases: null,
  places: new Map(),
  steps: new Map(), // By fence: its newest tokens.
  past: new Map(), // By fence: the writes that it refused, as the store remembers them.
  denied: new Map(), // What the user may not see, and why.
  outages: [], // When nodes did not answer.
  skew: 0,
  lostSince: 0,
};

/** Another user may see other things. */
export function forget() {
  for (const each of [store.members, store.figures, store.known, store.places, store.steps,
    store.past, store.denied]) each.clear();
  Object.assign(store, { seconds: [], events: [], fences: null, leases: null, outages: [], lostSince: 0 });
}

export const now = () => Date.now() + store.skew;

export function receive(type, data) {
  if (type === "denied") {
    store.denied.set(data.what, data.why);
    return;
  }
  store.denied.delete(type === "figures" ? "events" : type);
  if (type === "status") status(data);
  else if (type === "figures") figures(data);
  else if (type === "happened") happened(data);
  else if (type === "fences") fences(data);
  else if (type === "history") history(data);
  else if (type === "leases") store.leases = { ...data, at: now() };
  else if (type === "places") store.places.set(data.lock, data.places);
}

function status(data) {
  store.skew = data.atMillis - Date.now();
  const before = store.members.get(data.endpoint);
  const answers = Boolean(data.status);
  const outage = store.outages.findLast((each) => each.endpoint === data.endpoint);
  if (!answers && (!outage || outage.to)) {
    store.outages.push({ endpoint: data.endpoint, from: data.atMillis, to: 0 });
  } else if (answers && outage && !outage.to) {
    outage.to = data.atMillis;
  }
  store.members.set(data.endpoint, {
    endpoint: data.endpoint,
    isSelf: data.self,
    status: data.status ?? before?.status,
    answers,
    problem: data.problem,
    silentSince: answers ? 0 : (before?.silentSince || data.atMillis),
  });
}

function figures({ endpoint, figures: next }) {
  const before = store.figures.get(endpoint)?.last;
  const rates = before ? difference(before, next) : null;
  const syncs = rates && total(rates.syncTimes) > 0
    ? quantile(rates.syncTimes, 0.99)
    : store.figures.get(endpoint)?.syncs;
  store.figures.set(endpoint, { last: next, rates, syncs });
  if (!rates) return;
  const second = Math.floor(now() / 1000);
  let all = store.seconds.at(-1);
  if (!all || all.second < second) {
    all = { second, writes: 0, reads: 0, failures: 0, overloaded: 0, times: new Map() };
    store.seconds.push(all);
    if (store.seconds.length > MOST_SECONDS) store.seconds.shift();
  }
  all.writes += rates.writes;
  all.reads += rates.reads;
  all.failures += rates.failures;
  all.overloaded += rates.overloaded;
  rates.writeTimes.forEach((times, bucket) =>
    all.times.set(bucket, (all.times.get(bucket) ?? 0) + times));
}

/** What happened between two readings of the same counters. A restarted node begins again. */
function difference(before, next) {
  const seconds = Math.max(0.1, (next.atMillis - before.atMillis) / 1000);
  const restarted = Number(next.operations) < Number(before.operations);
  const since = (name) => (Number(next[name]) - (restarted ? 0 : Number(before[name]))) / seconds;
  const times = (name) => {
    const found = buckets(next[name]);
    if (!restarted) {
      buckets(before[name]).forEach((had, bucket) => found.set(bucket, found.get(bucket) - had));
    }
    found.forEach((had, bucket) => had <= 0 && found.delete(bucket));
    return found;
  };
  const writeTimes = times("writes");
  const readTimes = times("reads");
  return {
    writes: total(writeTimes) / seconds,
    reads: total(readTimes) / seconds,
    failures: since("failures"),
    overloaded: since("overloaded"),
    writeTimes,
    readTimes,
    syncTimes: times("logSyncs"),
  };
}

const buckets = (durations) =>
  new Map((durations?.counts ?? []).map((each, i) => [durations.first + i, Number(each)]));

export const total = (times) => [...times.values()].reduce((sum, each) => sum + each, 0);

/** The duration in seconds that this share of the counted ones does not exceed; null for none. */
export function quantile(times, share) {
  let left = total(times) * share;
  if (left <= 0) return null;
  for (const bucket of [...times.keys()].sort((a, b) => a - b)) {
    left -= times.get(bucket);
    if (left <= 1e-9) return 2 ** (bucket / 4);
  }
  return null;
}

/** The times of the last few seconds together. */
export function recentTimes(seconds = 10) {
  const sum = new Map();
  for (const each of store.seconds.slice(-seconds)) {
    each.times.forEach((times, bucket) => sum.set(bucket, (sum.get(bucket) ?? 0) + times));
  }
  return sum;
}

function happened({ endpoint, event }) {
  const key = `${endpoint} ${event.atMillis} ${event.number}`;
  if (store.known.has(key)) return;
  store.known.add(key);
  const kept = { ...event, key, endpoint, at: Number(event.atMillis), seenAt: Date.now() };
  const place = store.events.findIndex((each) => each.at <= kept.at);
  store.events.splice(place < 0 ? store.events.length : place, 0, kept);
  if (store.events.length > MOST_EVENTS) store.known.delete(store.events.pop().key);
}

function fences(data) {
  store.fences = data;
}

/** The store remembers the newest tokens and refusals of each fence; they survive a change of leader. */
function history({ state, tokens, refusals: refused }) {
  if (!state) return;
  store.steps.set(state.fence, tokens.map((each) => ({
    token: Number(each.token), holder: each.holder, at: hlcMillis(each.sinceHlc),
  })));
  store.past.set(state.fence, refused.map((each) => ({
    token: Number(each.token), at: hlcMillis(each.lastHlc), times: Number(each.times),
  })));
}

/** The members, by id. */
export function nodes() {
  const ids = new Map();
  for (const member of store.members.values()) {
    for (const each of member.status?.members ?? []) ids.set(each.clientEndpoint, each);
  }
  return [...store.members.values()]
    .map((each) => ({ ...each, id: each.status?.node ?? ids.get(each.endpoint)?.node ?? 0 }))
    .sort((a, b) => a.id - b.id);
}

export const nodeAt = (endpoint) => nodes().find((each) => each.endpoint === endpoint)?.id ?? 0;

export function leader() {
  return nodes()
    .filter((each) => each.answers && each.status.role === "leader")
    .sort((a, b) => Number(b.status.term) - Number(a.status.term))[0];
}

/** What the nodes agree to be wrong, as the newest leader says, or else any node. */
export function failures() {
  const speaks = leader() ?? nodes().find((each) => each.answers);
  return speaks?.status.observed?.failures ?? [];
}

/** Who led in which term, oldest first: { term, node, from, to }; the last one has no end. */
export function leaderships() {
  const byTerm = new Map();
  const roles = store.events.filter((each) => each.role).reverse();
  for (const { role, at } of roles) {
    const known = byTerm.get(role.term);
    if (role.leader && (!known || at < known.from)) {
      byTerm.set(role.term, { term: Number(role.term), node: role.leader, from: at, to: 0 });
    }
  }
  const all = [...byTerm.values()].sort((a, b) => a.term - b.term);
  all.forEach((leadership, i) => {
    const next = all[i + 1];
    if (!next) return;
    // The next leader knew of none before its election.
    const lost = roles.findLast(
      (each) =>
        nodeAt(each.endpoint) === next.node && !each.role.leader &&
        each.at <= next.from && each.at > leadership.from);
    const begun = roles.find(
      (each) => lost && each.endpoint === lost.endpoint && !each.role.leader && each.at > leadership.from);
    leadership.to = begun ? begun.at : next.from;
  });
  const current = leader();
  if (current && !all.some((each) => each.term === Number(current.status.term))) {
    const uptime = Number(current.status.uptimeMillis);
    all.push({ term: Number(current.status.term), node: current.id, from: now() - uptime, to: 0 });
  }
  return all;
}

export const refusals = () =>
  store.events.filter((each) => each.call?.error && evidence(each.call.error));

export const slowCalls = () => store.events.filter((each) => each.call && !each.call.error);

export const logLines = () => store.events.filter((each) => each.log);

const evidence = (error) => error.fenced || error.unguarded || error.leaseEnded ||
  error.sessionExpired || error.clockSkew;

/** What a refused call was about, and why it was refused. */
export function explain(call) {
  const subject = text(call.subject);
  const { fenced, unguarded } = call.error;
  if (fenced?.state && fenced.reason === "HELD") {
    return {
      fence: fenced.state.fence,
      title: `${call.operation} ${subject}: already held`,
      detail: `${fenced.state.holder || "somebody"} holds token ${fenced.state.currentToken}`,
    };
  }
  if (fenced?.state) {
    const why = fenced.reason.toLowerCase().replaceAll("_", " ");
    const holder = fenced.state.holder ? ` by ${fenced.state.holder}` : "";
    const current = fenced.state.released
      ? `token ${fenced.state.currentToken} was released`
      : `token ${fenced.state.currentToken} is held${holder}`;
    return {
      fence: fenced.state.fence,
      token: Number(fenced.presentedToken),
      title: `${call.operation} ${subject} with token ${fenced.presentedToken}: ${why}`,
      detail: `fence ${fenced.state.fence}: ${current}`,
    };
  }
  if (unguarded) {
    return {
      fence: unguarded.fence,
      title: `${call.operation} ${subject} without a token`,
      detail: `keys below ${text(unguarded.prefix)} need one of fence ${unguarded.fence}`,
    };
  }
  return { title: `${call.operation} ${subject}`, detail: call.error.message };
}
