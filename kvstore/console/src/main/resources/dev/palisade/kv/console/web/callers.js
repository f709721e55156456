// Who causes the load, and on which keys.

import { address } from "./address.js";
import { ago, bytes, count, duration, range, rate, size, text } from "./format.js";
import { Polled } from "./polled.js";
import { ask } from "./queries.js";
import { Client, Empty, Missing, Panel, Table, h } from "./view.js";

const FIGURES = [["Share", "number"], ["Calls/s", "number"], ["Bytes/s", "number wide"], ["Rows/s", "number wide"]];

export const Load = () => h(Polled, {
  ask: () => ask("load", {}),
  show: ({ answer, error }) => (answer
    ? h("div", { class: "stack" }, h(Missing, answer),
      h("div", { class: "pair" }, h(Callers, answer), h(Prefixes, answer)),
      h("div", { class: "pair" }, h(Lagging, answer), h(Expensive, answer)))
    : h(Panel, { title: "Callers", id: "callers" }, h(Empty, null, error || "Reading …"))),
});

function Subject({ subject, isPrefix, isRest }) {
  if (!subject) return isRest ? "other keys" : isPrefix ? "all keys" : "(no key)";
  const prefix = bytes(subject);
  return [
    h("a", { class: "mono name", href: address("keys", { prefix, key: isPrefix ? "" : prefix }) },
      text(subject), isPrefix && "*"),
    isRest && " (the rest)",
  ];
}

function Rates({ title, id, head, rows, windowMillis, first, note }) {
  const about = rows[0]?.isEstimate ? "~" : "";
  return h(Panel, {
    title, id,
    aside: h("span", { class: "small muted" },
      `last ${Math.round(windowMillis / 1000)} s`, about && ", estimated from a sample"),
  }, rows.length === 0
    ? h(Empty, null, "No client has called. Try ", h("code", null, "palisade bench put"), ".")
    : [h(Table, { label: title, heads: [[head], ...FIGURES] }, rows.map((row) =>
      h("tr", null,
        h("td", null, first(row),
          h("span", { class: "evidence narrow" }, `${about}${size(row.bytes)}/s, ${about}${rate(row.rows)} rows/s`)),
        h("td", { class: "number" }, `${about}${Math.round(100 * row.share)} %`),
        h("td", { class: "number" }, about, rate(row.calls)),
        h("td", { class: "number wide" }, about, size(row.bytes)),
        h("td", { class: "number wide" }, about, rate(row.rows))))),
    h("p", { class: "small muted" }, note)]);
}

const Callers = ({ callers, windowMillis }) => h(Rates, {
  title: "Callers", id: "callers", head: "Caller", rows: callers, windowMillis,
  note: "The share weighs calls, rows read and bytes. The address is that of the caller's busiest connection.",
  first: (row) => [h(Client, row), h("span", { class: "evidence" }, `mostly ${row.operation} `,
    h(Subject, { ...row, isRest: false }))],
});

const Prefixes = ({ prefixes, windowMillis }) => h(Rates, {
  title: "Hottest keys and prefixes", id: "hottest", head: "Keys", rows: prefixes, windowMillis,
  note: "Each call counts in one row; a transaction counts for its first key.",
  first: (row) => [h(Subject, row),
    h("span", { class: "evidence" }, `mostly ${row.operation} by `, h(Client, { caller: row.caller }))],
});

const Expensive = ({ expensive }) => h(Panel, {
  title: "Most expensive requests", id: "expensive", aside: h("span", { class: "small muted" }, "last minute"),
}, expensive.length === 0
  ? h(Empty, null, "No request has read many rows or moved many bytes.")
  : h(Table, { label: "Most expensive requests", heads: [["Request"], ["Rows", "number"], ["Bytes", "number"]] },
    expensive.map((call) => h("tr", null,
      h("td", null, `${call.operation} `, h(Subject, call),
        h("span", { class: "evidence" }, h(Client, call)),
        h("span", { class: "evidence" }, ago(call.ageMillis),
          call.tookNanos > 0 && `, took ${duration(call.tookNanos / 1e9)}`)),
      h("td", { class: "number" }, count(call.rows)),
      h("td", { class: "number" }, size(call.bytes))))));

const stateOf = (watch) => (watch.endedMillis ? `disconnected ${ago(watch.endedMillis)}`
  : watch.blocked ? "waits for its client to read" : "catches up");

const Lagging = ({ lagging }) => h(Panel, { title: "Watchers that lag", id: "lagging" }, lagging.length === 0
  ? h(Empty, null, "Every watcher keeps up.")
  : h(Table, { label: "Watchers that lag", heads: [["Watch"], ["Revisions behind", "number"]] },
    lagging.map((watch) => h("tr", null,
      h("td", null, h("code", { class: "name" }, range(watch.key, watch.rangeEnd)), " ",
        h("span", { class: "warn" }, stateOf(watch)), h("span", { class: "evidence" }, h(Client, watch))),
      h("td", { class: "number" }, count(watch.revisionsBehind))))));
