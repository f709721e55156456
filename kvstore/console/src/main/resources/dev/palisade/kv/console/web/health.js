// Shows the verdict that the server sends, which is that of `palisade health`. The page judges
// nothing; it only adds notes on what it has seen over time.

import { duration } from "./format.js";
import { quantile, total } from "./load.js";
import { leaderships, nodes, now, perSecond, store } from "./state.js";
import { h } from "./view.js";

const SLOW_DISK_SECONDS = 0.2;
const RECENT_MILLIS = 60_000;
const MANY_LEADERS = 4;

export function health(isLost) {
  if (isLost) {
    return { level: "bad", title: "This node does not answer", detail: "Looking for another node of the cluster …" };
  }
  if (!store.verdict) return { level: "warn", title: "Connecting …", detail: "" };
  return { ...store.verdict, notes: [changingLeaders(), overload(), slowDisk()].filter(Boolean) };
}

export const Health = ({ level, title, detail, others = [], notes = [] }) =>
  h("div", { class: "health", "data-level": level },
    h("div", null, h("h1", { role: "status" }, title), h("p", null, detail),
      others.map((each) => h("p", { class: "finding" }, h("strong", null, each.title), ". ", each.detail)),
      notes.map((each) => h("p", null, h("strong", { class: "warn" }, `Note: ${each.title}`), ". ", each.detail))));

function changingLeaders() {
  const leaders = leaderships().filter((each) => each.from > now() - RECENT_MILLIS).length;
  const failures = perSecond("failures");
  return leaders >= MANY_LEADERS && nodes().every((each) => each.answers) && {
    title: "the leader changes again and again",
    detail: `${leaders} new leaders within a minute, and all nodes run` +
      (failures >= 1 ? `, and ${Math.round(failures)} calls fail each second` : "") +
      ". Unless you moved the leadership yourself, they are too busy to hear each other in time, or " +
      "the network fails. Reduce the load, or the size of values, and look at processors, disks and network.",
  };
}

function overload() {
  const refused = perSecond("overloaded");
  return refused >= 1 && {
    title: "the cluster is overloaded",
    detail: `It refuses ${Math.round(refused)} calls each second. Reduce the load, or the size of ` +
      "values, and look at processors, disks and free space.",
  };
}

function slowDisk() {
  for (const node of nodes().filter((each) => each.answers)) {
    const times = store.figures.get(node.endpoint)?.rates?.syncTimes;
    const seconds = times && total(times) > 0 ? quantile(times, 0.99) : 0;
    if (seconds > SLOW_DISK_SECONDS) {
      return {
        title: `the disk of node ${node.id} is slow`,
        detail: `A hundredth of its syncs takes ${duration(seconds)} or longer. Check the disk, and what else uses it.`,
      };
    }
  }
  return null;
}

export const votersOf = (all) => {
  const newest = all.filter((each) => each.status)
    .sort((a, b) => Number(b.status.term) - Number(a.status.term))[0];
  return (newest?.status.members ?? []).filter((each) => each.voter).map((each) => each.node);
};

export const majority = (voters) => Math.floor(voters / 2) + 1;
