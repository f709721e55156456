// One sentence that says whether all is well, and one that says what to do.

import { duration } from "./format.js";
import { quantile, total } from "./load.js";
import { failures, leader, leaderships, nodes, now, perSecond, store } from "./state.js";

const SLOW_DISK_SECONDS = 0.2;
const RECENT_MILLIS = 60_000;
const MANY_LEADERS = 4;
const OF_THE_NETWORK = ["down", "network", "link"];

const names = (all) => all.map((each) => (each.id ? `node ${each.id}` : each.endpoint)).join(", ");

export function health(isLost) {
  if (isLost) {
    return bad("This node does not answer", "Looking for another node of the cluster …");
  }
  if (store.members.size === 0) return { level: "warn", title: "Connecting …", detail: "" };
  const all = nodes();
  const voters = votersOf(all);
  const silent = all.filter((each) => !each.answers);
  const leads = leader();
  const leaders = leaderships().filter((each) => each.from > now() - RECENT_MILLIS).length;
  // An overload delays messages, so a failure of the network may only be its symptom.
  const cause = failures().find((each) => !OF_THE_NETWORK.includes(each.kind));
  if (silent.length === 0 && leaders >= MANY_LEADERS && !cause) {
    return (failing() ? bad : warn)("The leader changes again and again",
      `${leaders} new leaders within a minute, and all nodes run${failing()}. Unless you moved ` +
        "the leadership yourself, they are too busy to hear each other in time, or the network " +
        "fails. Reduce the load, or the size of values, and look at processors, disks and network." +
        failures().slice(0, 1).map((each) => ` The nodes observe: ${each.sentence}.`).join(""));
  }
  if (!leads) {
    return withoutLeader(voters, silent);
  }
  const spare = voters.length - silent.filter((each) => voters.includes(each.id)).length -
    majority(voters.length);
  if (silent.length > 0) {
    return warn(
      `${capital(names(silent))} ${silent.length > 1 ? "do" : "does"} not answer`,
      `${howLong(silent)} The cluster still works; ${spare > 0
        ? `it can lose ${spare} more.` : "if one more node fails, it accepts no writes."} ` +
        (silent.every(isLate)
          ? "It accepts connections, so its process is frozen, or the network loses its answers. " +
            "Look for a stopped process, a long garbage collection, or swapping."
          : "Look at the log of the node, and start it again."));
  }
  const failure = cause ?? (overloaded() >= 1 ? null : failures()[0]);
  if (failure) return observed(failure, all);
  if (overloaded() >= 1) {
    return warn("The cluster is overloaded",
      `It refuses ${Math.round(overloaded())} calls each second. Reduce the load, or the size of ` +
        "values, and look at processors, disks and free space.");
  }
  const troubled = all.find((each) => each.status.checks.some((check) => !check.passed));
  if (troubled) {
    const check = troubled.status.checks.find((each) => !each.passed);
    return warn(`Node ${troubled.id} is not ready`, `${check.name}: ${check.detail}.`);
  }
  const slow = slowDisk(all);
  if (slow) {
    return warn(`The disk of node ${slow.id} is slow`,
      `A hundredth of its syncs takes ${duration(slow.seconds)} or longer. Check the disk, and what ` +
        "else uses it.");
  }
  const backup = backupProblem(leads, all);
  if (backup) return warn("The backup needs attention", `${capital(backup)}. The cluster still works.`);
  const leadership = leaderships().find((each) => each.term === Number(leads.status.term));
  return {
    level: "good",
    title: "All is well",
    detail: `Node ${leads.id} leads term ${leads.status.term}` +
      (leadership ? `, for ${duration((now() - leadership.from) / 1000)}` : "") +
      `. All ${all.length} nodes answer; ${spare === 0 ? "none" : spare} of them may fail.`,
  };
}

/** The leader's comes first. Followers learn late how a rehearsal ended. */
function backupProblem(leads, all) {
  const problems = [leads, ...all].flatMap(({ id, status: { backup } }) =>
    [backup?.problem, ...(backup?.warnings ?? [])].filter(Boolean).map((each) => `node ${id}: ${each}`));
  return problems[0] ?? leads.status.backup?.rehearsal?.problem;
}

const isLate = (node) => node.problem === "no answer in time";

/** For how long all of these nodes have not answered. */
function howLong(silent) {
  const { since, isExact } = silent.map((each) => each.silence).sort((a, b) => b.since - a.since)[0];
  return `For ${isExact ? "" : "at least "}${duration(Math.max(1, (now() - since) / 1000))}.`;
}

const overloaded = () => perSecond("overloaded");

function failing() {
  const failures = perSecond("failures");
  return failures >= 1 ? `, and ${Math.round(failures)} calls fail each second` : "";
}

/** The nodes say "n2 has a slow disk: what they saw; what to do". */
function observed({ kind, node, sentence, ageMillis }, all) {
  const [what, ...why] = sentence.replace(/\bn(\d+)\b/g, "node $1").split(": ");
  const answers = kind === "down" && all.some((each) => each.id === node && each.answers);
  return warn(capital(what), `${capital(why.join(": "))}. ` +
    (answers ? `Node ${node} answers clients: check the network between the nodes. ` : "") +
    (kind === "down" ? "" : `The nodes have observed this for ${duration(Math.max(1, ageMillis / 1000))}. `) +
    "The cluster still works.");
}

function withoutLeader(voters, silent) {
  if (voters.length === 0) {
    return bad(`${capital(names(silent))} does not answer`,
      "This node serves the console, but not its clients. Look at its log.");
  }
  const missing = silent.filter((each) => voters.includes(each.id) || !each.id);
  if (voters.length - missing.length < majority(voters.length)) {
    return bad("No leader: the cluster accepts no writes",
      `${howLong(missing)} ${capital(names(missing))} ${missing.length > 1 ? "do" : "does"} not answer, and ` +
        `${majority(voters.length)} of ${voters.length} voters are needed. ` +
        (missing.every(isLate)
          ? "They accept connections, so they are overloaded or frozen, or the network loses their " +
            "answers. Reduce the load, and look at processors, memory and network."
          : "Start them again, or check the network between the nodes."));
  }
  return bad("Electing a leader", "Writes wait until a majority agrees. This takes a moment.");
}

export const votersOf = (all) => {
  const newest = all.filter((each) => each.status)
    .sort((a, b) => Number(b.status.term) - Number(a.status.term))[0];
  return (newest?.status.members ?? []).filter((each) => each.voter).map((each) => each.node);
};

export const majority = (voters) => Math.floor(voters / 2) + 1;

export function slowDisk(all) {
  for (const node of all) {
    const times = store.figures.get(node.endpoint)?.rates?.syncTimes;
    const seconds = times && total(times) > 0 ? quantile(times, 0.99) : 0;
    if (seconds > SLOW_DISK_SECONDS) return { id: node.id, seconds };
  }
  return null;
}

const capital = (words) => words.charAt(0).toUpperCase() + words.slice(1);
const warn = (title, detail) => ({ level: "warn", title, detail });
const bad = (title, detail) => ({ level: "bad", title, detail });
