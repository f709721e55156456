// The cluster at a glance.

import { Latency, Throughput } from "./charts.js";
import { count, duration, rate } from "./format.js";
import { quantile } from "./load.js";
import { Replication } from "./replication.js";
import { explain, failures, leader, nodes, perSecond, recentTimes, refusals, store } from "./state.js";
import { Terms } from "./terms.js";
import { Denied, News, Node, Panel, Table, h } from "./view.js";

export const Overview = () =>
  h("div", { class: "columns" },
    h("div", { class: "stack" },
      h(Figures), h(Terms), h(Replication),
      h("div", { class: "pair" }, h(Throughput), h(Latency))),
    h("div", { class: "stack" }, h(Refusals), h(Nodes)));

function Figures() {
  const times = recentTimes();
  const figures = [
    ["Writes", rate(perSecond("writes")), "/s"],
    ["Reads", rate(perSecond("reads")), "/s"],
    ["Slowest 1 % of writes", duration(quantile(times, 0.99)), ""],
    ["Revision", leader() ? String(leader().status.revision) : "–", ""],
  ];
  return h("dl", { class: "panel figures" }, figures.map(([name, value, unit]) =>
    h("div", null, h("dt", null, name), h("dd", null, value, h("small", null, unit)))));
}

export function Refusals({ of, most = 5 }) {
  const all = refusals()
    .map((each) => ({ ...each, ...explain(each.call) }))
    .filter((each) => !of || each.fence === of);
  return h(Panel, {
    title: "Refused writes",
    id: "refusals",
    aside: all.length > 0 && h("span", { class: "small muted" }, count(all.length)),
  }, all.length > 0
    ? h(News, { items: all, most })
    : h(Denied, { what: "events" }, "None. A write with a stale token appears here as soon as the store refuses it,",
      " with the evidence. Try ", h("code", null, "palisade demo --watch"), "."));
}

function Nodes() {
  return h(Panel, { title: "Nodes" },
    h(Table, { label: "Nodes", heads: [["Node"], ["State"], ["Sync", "number"]] },
      nodes().map((node) => {
        const syncs = store.figures.get(node.endpoint)?.syncs;
        const observed = failures().filter((each) => each.node === node.id);
        const failed = node.answers ? node.status.checks.filter((check) => !check.passed) : [];
        return h("tr", { key: node.endpoint },
          h("td", null, h(Node, { id: node.id })),
          h("td", null, node.answers
            ? [node.status.role, node.status.repairing && ", repairing itself",
              failed.map((check) => h("span", { class: "evidence warn" }, check.detail)),
              observed.map((each) => h("span", { class: "evidence warn" },
                `${each.sentence} (seen by ${each.observers.map((id) => `node ${id}`).join(", ")})`))]
            : h("span", { class: "bad" }, node.problem)),
          h("td", { class: "number" }, node.answers ? duration(syncs) : "–"));
      })),
    h("p", { class: "small muted" },
      "Sync: how long the slowest hundredth of writes to the disk takes."));
}
