// What the cluster did in each of the last seconds, from the counters of its nodes.

const MOST_READINGS = 150;
const SPAN_SECONDS = 120;
const LONGEST_GAP_MILLIS = 5000;

/** The counters of one node, as they were read about once a second. */
export class Readings {
  all = []; // Oldest first: { at, figures, rates }; rates since the one before.
  behindMillis = 0; // How far its clock is behind that of the console.

  /** Replaces readings that are not older: they were sent again, or the clock was set back. */
  add(figures) {
    const at = Number(figures.atMillis);
    while (this.all.at(-1)?.at >= at) this.all.pop();
    const before = this.all.at(-1);
    const follows = before && at - before.at <= LONGEST_GAP_MILLIS;
    this.all.push({ at, figures, rates: follows ? difference(before.figures, figures) : null });
    if (this.all.length > MOST_READINGS) this.all.shift();
  }

  /** The rates at a moment by the console's clock; undefined if they are not known. */
  ratesAt(millis) {
    return this.all.find((each) => each.at + this.behindMillis >= millis)?.rates ?? undefined;
  }
}

/**
 * The seconds up to `last`, oldest first. `leaderAt` gives the readings of the node that led at a
 * moment. It served the clients, so without its rates a second is unknown, and is left out.
 */
export function secondsUpTo(last, all, leaderAt) {
  const seconds = [];
  for (let second = last - SPAN_SECONDS + 1; second <= last; second++) {
    const known = all.map((each) => each.ratesAt(second * 1000)).filter(Boolean);
    const led = leaderAt(second * 1000);
    if (known.length === 0 || (led && !led.ratesAt(second * 1000))) continue;
    const sum = (name) => known.reduce((before, each) => before + each[name], 0);
    seconds.push({
      second, writes: sum("writes"), reads: sum("reads"), failures: sum("failures"),
      overloaded: sum("overloaded"), times: merged(known.map((each) => each.writeTimes)),
    });
  }
  return seconds;
}

export function merged(allTimes) {
  const sum = new Map();
  for (const times of allTimes) {
    times.forEach((some, bucket) => sum.set(bucket, (sum.get(bucket) ?? 0) + some));
  }
  return sum;
}

/** What happened between two readings of the same counters. A restarted node begins again. */
export function difference(before, next) {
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
