// The members, and what the loss or removal of each would mean.

import { count, duration, range } from "./format.js";
import { majority, votersOf } from "./health.js";
import { nodes, store } from "./state.js";
import { Denied, Node, Panel, Table, h } from "./view.js";

export function Members() {
  const all = nodes();
  const voters = votersOf(all);
  const answering = all.filter((each) => each.answers && voters.includes(each.id)).length;
  const change = all.find((each) => each.status?.joint);
  return h("div", { class: "stack" },
    h(Panel, { title: "Members", id: "members" },
      h("p", { class: "muted" },
        `${majority(voters.length)} of ${voters.length} voters must answer; ${answering} do. `,
        change && "A change of the members is in progress: the old and the new majority must agree."),
      h(Table, {
        label: "Members",
        heads: [["Node"], ["Votes"], ["Clients"], ["Runs for", "number"], ["If it fails"],
          ["If you remove it"]],
      }, all.map((node) => {
        const votes = voters.includes(node.id);
        return h("tr", { key: node.endpoint },
          h("td", null, h(Node, { id: node.id })),
          h("td", null, votes ? "yes" : "no"),
          h("td", { class: "mono" }, node.endpoint),
          h("td", { class: "number" }, node.answers
            ? duration(Number(node.status.uptimeMillis) / 1000)
            : h("span", { class: "bad" }, node.problem)),
          h("td", null, votes ? ifItFails(node, voters, answering) : "nothing: it does not vote"),
          h("td", null, votes ? ifRemoved(node, voters, answering) : "nothing changes for the others"));
      })),
      h("p", { class: "small muted" }, h("code", null, "palisade member --help"), " lists the commands",
        " that change the members.")),
    h(Backup), h(Probes), h(Work), h(Watches));
}

/** How far the continuous backup reaches, as each node last saw it. */
function Backup() {
  const shown = nodes().filter((node) => node.answers);
  if (!shown.some((node) => node.status.backup)) return null;
  return h(Panel, { title: "Continuous backup", id: "backup" },
    h(Table, {
      label: "Continuous backup",
      heads: [["Node"], ["Newest restorable moment", "number"], ["Checked back", "number"],
        ["Repairs", "number"], ["Last successful rehearsal"], ["Problem"]],
    }, shown.map(({ id, endpoint, status: { role, backup = { problem: "it has no backup-to" } } }) =>
      h("tr", { key: endpoint },
        h("td", null, h(Node, { id }), role === "leader" && [" ", h("span", { class: "tag" }, "leader")]),
        h("td", { class: "number" }, Number(backup.restorableHlc ?? 0)
          ? `${millis(backup.ageMillis)} ago` : "none"),
        h("td", { class: "number" }, checkedBack(backup)),
        h("td", { class: "number" }, count(backup.repairs ?? 0)),
        h("td", null, rehearsed(backup.rehearsal)),
        h("td", null, backupProblems(backup))))),
    h("p", { class: "small muted" }, "The leader's row counts: only the leader checks the objects."));
}

const millis = (value) => duration(Number(value ?? 0) / 1000);

function checkedBack({ restorableFromHlc = 0, restorableHlc = 0 }) {
  return Number(restorableFromHlc) ? millis((BigInt(restorableHlc) - BigInt(restorableFromHlc)) >> 16n) : "–";
}

function rehearsed(last) {
  if (!last) return "turned off";
  return Number(last.index ?? 0) ? `${millis(last.ageMillis)} ago, took ${millis(last.tookMillis)}` : "none yet";
}

function backupProblems({ problem, warnings = [], rehearsal }) {
  const all = [problem, ...warnings, rehearsal?.problem].filter(Boolean);
  return all.length === 0 ? "none"
    : all.map((each) => h("div", { class: each === problem ? "bad" : "warn" }, each));
}

/** Whom each node reaches, and how busy its machine is. */
function Probes() {
  const shown = nodes().filter((node) => node.answers && Number(node.status.observed?.electionTimeoutMillis));
  return h(Panel, { title: "Probes and timeouts", id: "probes" },
    h(Table, {
      label: "Probes and timeouts",
      heads: [["Node"], ["Processor wait", "number"], ["Election timeout", "number"], ["Probes"]],
    }, shown.map(({ id, endpoint, status: { observed } }) => h("tr", { key: endpoint },
      h("td", null, h(Node, { id })),
      h("td", { class: "number" }, `${(Number(observed.processorWaitMicros ?? 0) / 1000).toFixed(1)} ms`),
      h("td", { class: "number" }, `${observed.electionTimeoutMillis} ms`),
      h("td", null, probed(observed.probed ?? []))))));
}

function probed(members) {
  const unusual = members.filter((each) => each.through || each.state !== "alive")
    .map(({ node, state, through }) =>
      `node ${node} is ${state === "alive" ? `reachable only through node ${through}` : state}`);
  if (unusual.length > 0) return h("span", { class: "warn" }, unusual.join(", "));
  return members.length > 0 ? "all answer" : "none";
}

function ifItFails(node, voters, answering) {
  const left = answering - (node.answers ? 1 : 0);
  if (left < majority(voters.length)) {
    return h("span", { class: "bad" }, node.answers ? "no more writes" : "it has, and there are no writes");
  }
  const spare = left - majority(voters.length);
  return spare === 0 ? "writes continue; none may follow" : `writes continue; ${spare} may follow`;
}

function ifRemoved(node, voters, answering) {
  const left = voters.length - 1;
  if (left === 0) return h("span", { class: "bad" }, "no cluster is left");
  const healthy = answering - (node.answers ? 1 : 0);
  const needed = majority(left);
  if (healthy < needed) {
    return h("span", { class: "bad" }, `refused: ${needed} of ${left} would be needed, ${healthy} answer`);
  }
  return healthy === needed
    ? h("span", { class: "warn" }, `${needed} of ${left} needed: none may fail`)
    : `${needed} of ${left} needed: ${healthy - needed} may fail`;
}

/** Queues against their limits, and watches. */
function Work() {
  const shown = nodes().filter((node) => node.answers);
  return h(Panel, { title: "Work in progress" },
    h(Table, {
      label: "Work in progress",
      heads: [["Node"], ["Connections", "number"], ["Watches", "number"], ["Fullest queue"]],
    }, shown.map((node) => h(Row, { key: node.endpoint, node }))));
}

function Row({ node }) {
  const last = figuresOf(node);
  const queues = (last?.queues ?? [])
    .map((each) => ({ ...each, share: Number(each.used) / Math.max(1, Number(each.limit)) }))
    .sort((a, b) => b.share - a.share);
  const fullest = queues[0];
  const behind = Number(last?.laggingWatches ?? 0);
  return h("tr", null,
    h("td", null, h(Node, { id: node.id })),
    h("td", { class: "number" }, count(last?.connections ?? 0)),
    h("td", { class: "number" }, count(last?.watches ?? 0), behind > 0 && ` (${behind} behind)`),
    h("td", null, !fullest || fullest.share < 0.005 ? "all are empty"
      : `${fullest.name}: ${Math.round(fullest.share * 100)} %`));
}

/** What clients watch, and how many revisions they lack. */
function Watches() {
  const shown = nodes().filter((node) => node.answers);
  const listed = shown.flatMap((node) =>
    (figuresOf(node)?.openWatches ?? []).map((watch) => ({ node, watch })));
  const open = shown.reduce((sum, node) => sum + Number(figuresOf(node)?.watches ?? 0), 0);
  return h(Panel, {
    title: "Watches", id: "watches",
    aside: open > listed.length &&
      h("span", { class: "small muted" }, `${count(listed.length)} of ${count(open)}`),
  }, listed.length === 0
    ? h(Denied, { what: "events" }, "No client watches keys. Try ", h("code", null, "palisade watch KEY"), ".")
    : h(Table, {
      label: "Watches",
      heads: [["Keys"], ["Client"], ["At"], ["Revisions behind", "number"]],
    }, listed.map(({ node, watch }, i) => h("tr", { key: i },
      h("td", null, h("code", null, range(watch.key, watch.rangeEnd))),
      h("td", { class: "mono" }, watch.client || "unknown"),
      h("td", null, h(Node, { id: node.id })),
      h("td", { class: "number" }, count(watch.revisionsBehind ?? 0))))));
}

const figuresOf = (node) => store.figures.get(node.endpoint)?.last;
