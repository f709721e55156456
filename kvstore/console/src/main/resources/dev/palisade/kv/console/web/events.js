// Slow calls with their stages, and what the nodes logged.

import { address, given } from "./address.js";
import { clock, count, duration, text, when } from "./format.js";
import { logLines, nodeAt, slowCalls } from "./state.js";
import { Client, Denied, Node, Panel, colour, h } from "./view.js";

const LEVELS = ["All", "Warnings"];

export const Events = () => h("div", { class: "pair" }, h(Slow), h(Log));

/** A stage lasts from the end of the one before. */
function parts(call) {
  let before = 0;
  return call.stages.map((each) => {
    const took = (Number(each.afterNanos) - before) / 1e9;
    before = Number(each.afterNanos);
    return { name: each.stage.toLowerCase().replaceAll("_", " "), node: each.node, took };
  });
}

function Slow() {
  const all = slowCalls();
  return h(Panel, {
    title: "Slow calls", id: "slow",
    aside: all.length > 0 && h("span", { class: "small muted" }, count(all.length)),
  }, all.length === 0
    ? h(Denied, { what: "events" }, "No call took 100 ms or longer. ", h("code", null, "palisade put KEY VALUE --explain"),
      " shows the stages of a single call.")
    : h("ol", { class: "news" }, all.slice(0, 20).map((each) => h(Call, { key: each.key, each }))));
}

function Call({ each }) {
  const all = parts(each.call);
  const whole = Number(each.call.tookNanos) / 1e9;
  const longest = all.reduce((most, part) => (part.took > most.took ? part : most), all[0]);
  return h("li", null,
    h("time", null, when(each.at)),
    h("div", null,
      h("strong", null, duration(whole)), ` ${each.call.operation} `,
      h("code", null, text(each.call.subject)),
      h("div", { class: "bars", "aria-hidden": "true" }, all.map((part) =>
        h("div", { style: {
          width: `${(100 * part.took) / whole}%`, background: colour(part.node),
          opacity: part === longest ? 1 : 0.4,
        } }))),
      h("span", { class: "evidence" }, `${duration(longest.took)} until ${longest.name}, by node `,
        `${longest.node}`),
      each.call.caller && h("span", { class: "evidence" }, "from ", h(Client, each.call)),
      h("details", { class: "small muted" }, h("summary", null, "All stages"),
        h("ul", null, all.map((part) =>
          h("li", { style: { display: "block", border: 0, padding: 0 } },
            `${duration(part.took)} until ${part.name} (node ${part.node})`))))));
}

function Log() {
  const level = given("only") === "warnings" ? 1 : 0;
  const all = logLines().filter((each) => level === 0 || each.log.level !== "INFO");
  return h(Panel, {
    title: "Logs of all nodes", id: "log",
    aside: h("span", null, LEVELS.map((name, i) => h("button", {
      class: "plain", "aria-pressed": String(i === level), style: { marginLeft: "4px" },
      onClick: () => choose(i),
    }, name))),
  }, all.length === 0
    ? h(Denied, { what: "events" }, "Nothing yet.")
    : h("ol", { class: "news" }, all.slice(0, 60).map((each) => h("li", { key: each.key },
      h("time", { title: clock(each.at, true) }, when(each.at)),
      h("div", null, h(Node, { id: nodeAt(each.endpoint) }), " ",
        each.log.level !== "INFO" &&
          h("strong", { class: each.log.level === "ERROR" ? "bad" : "warn" }, each.log.level, " "),
        each.log.message,
        each.log.id && h("span", { class: "evidence" }, h("code", null, `palisade explain ${each.log.id}`)))))));
}

function choose(i) {
  location.hash = address("events", { only: i > 0 ? "warnings" : "" });
}
