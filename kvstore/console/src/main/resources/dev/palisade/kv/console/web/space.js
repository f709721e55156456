// What fills the store: the prefixes that grow, and one level of the tree. The address says which.

import { Component } from "./lib/preact.js";
import { address, given, givenBytes } from "./address.js";
import { bytes, count, duration, readable, size as inUnits } from "./format.js";
import { prefixes } from "./queries.js";
import { Empty, Panel, Table, h } from "./view.js";

const REFRESH_MILLIS = 2000;
const WINDOWS = [["", "10 s"], ["60", "1 min"], ["600", "10 min"]];
const SLASH = 47;

const link = (changes) =>
  address("space", { prefix: givenBytes("prefix"), window: given("window"), ...changes });

export class Space extends Component {
  state = { of: "", answer: null, error: "" };
  round = 0;

  componentDidMount() {
    this.componentDidUpdate();
  }

  componentDidUpdate() {
    if (this.asked === link()) return;
    const isOtherPrefix = this.opened !== link({ window: "" });
    this.asked = link();
    this.opened = link({ window: "" });
    this.load(isOtherPrefix);
  }

  componentWillUnmount() {
    this.round++;
  }

  /** Asks until another round begins. The node counts only while it is asked. */
  async load(recount) {
    const round = ++this.round;
    const [of, prefix, seconds] = [this.opened, givenBytes("prefix"), given("window") || "0"];
    for (let isFirst = true; round === this.round; isFirst = false) {
      if (isFirst || !document.hidden) {
        const found = await prefixes(prefix, seconds, isFirst && recount).then(
          (answer) => ({ answer, error: "" }), (problem) => ({ answer: null, error: problem.message }));
        if (round === this.round) this.setState({ of, ...found });
        if (found.answer?.counting) continue;
      }
      await new Promise((done) => setTimeout(done, REFRESH_MILLIS));
    }
  }

  render(_, state) {
    const { answer, error } = state.of === link({ window: "" }) ? state : {};
    const prefix = givenBytes("prefix");
    if (error) {
      return h(Panel, { title: "Space", id: "space" }, h("p", { class: "empty bad", role: "alert" }, error));
    }
    return h("div", { class: "stack", id: "space" },
      h(Path, { prefix }),
      h(Panel, { title: "Growing fastest", id: "growing", aside: h(Windows) },
        answer ? h(Growing, { answer }) : h(Empty, null, "Reading …")),
      h(Panel, {
        title: "Largest", id: "largest",
        aside: h("button", { class: "plain", onClick: () => this.load(true) }, "Count again"),
      }, answer?.total
        ? h(Largest, { answer, prefix })
        : h(Empty, null, answer ? `Counted ${count(answer.countedKeys)} keys so far …` : "Counting …")));
  }
}

/** The open prefix, with a link to each one above it. */
function Path({ prefix }) {
  const ends = [...prefix.keys()].filter((i) => (i > 0 && prefix[i] === SLASH) || i === prefix.length - 1)
    .map((i) => i + 1);
  return prefix.length > 0 && h("p", { id: "path" },
    h("a", { href: link({ prefix: "" }) }, "All keys"),
    ends.map((end, i) => [
      h("span", { class: "muted", "aria-hidden": "true" }, " › "),
      h("a", {
        class: "mono name", href: link({ prefix: prefix.slice(0, end) }),
        "aria-current": end === prefix.length ? "true" : undefined,
      }, readable(prefix.slice(ends[i - 1] ?? 0, end))),
    ]));
}

const Windows = () => h("span", { class: "windows" }, WINDOWS.map(([seconds, name]) =>
  h("button", {
    class: "plain", "aria-pressed": String(given("window") === seconds),
    onClick: () => { location.hash = link({ window: seconds }); },
  }, name)));

function Growing({ answer }) {
  const time = duration(answer.windowMillis / 1000);
  if (answer.growing.length === 0) return h(Empty, null, `No prefix gained keys in the last ${time}.`);
  return h(Table, { label: "Growing prefixes", heads: [["Prefix"], [`Keys in ${time}`, "number"], ["Bytes", "number"]] },
    answer.growing.map(({ prefix: encoded, growth }) => {
      const prefix = bytes(encoded);
      return h("tr", { key: encoded },
        h("td", null, prefix.length === 0
          ? h("span", { class: "muted" }, "No common prefix")
          : h("a", { class: "mono name", href: link({ prefix }) }, readable(prefix))),
        h("td", { class: "number" }, h("a", { href: address("keys", { prefix }) }, counted(growth, "key", "+"))),
        h("td", { class: "number" }, size(growth, "+")));
    }));
}

function Largest({ answer: { total, children, rest, node, ageMillis, windowMillis }, prefix }) {
  if (children.length === 0 && !rest) return h(Empty, null, "No keys here.");
  const all = Number(total.live.bytes) + Number(total.history?.bytes ?? 0);
  const age = ageMillis < REFRESH_MILLIS ? "just now" : `${duration(Math.round(ageMillis / 1000))} ago`;
  return [
    h(Table, {
      label: "Largest prefixes",
      heads: [["Prefix"], ["Live", "number"], ["History", "number"],
        [`Growth in ${duration(windowMillis / 1000)}`, "number"]],
    },
    h(Row, { row: total, keys: address("keys", { prefix }) }, h("strong", null, "Total")),
    children.map((row) => {
      const whole = bytes(row.prefix);
      const keys = address("keys", { prefix: whole, key: row.singleKey ? whole : "" });
      return h(Row, { key: row.prefix, row, keys, all },
        h("a", { class: "mono name", href: row.singleKey ? keys : link({ prefix: whole }) },
          readable(whole.length > prefix.length ? whole.slice(prefix.length) : whole)));
    }),
    rest && h(Row, { row: rest, all }, h("span", { class: "muted" }, "Others"))),
    h("p", { class: "small muted" }, `Node ${node} counted this ${age}. A ~ marks an estimate. Sizes are those of`
      + " keys and values before compression. History is overwritten and deleted versions, until they are compacted."),
  ];
}

function Row({ row: { live, history, growth }, keys, all, children }) {
  const share = (amount) => ({ width: `${100 * Number(amount?.bytes ?? 0) / all}%` });
  const cell = (first, second) => h("td", { class: "number" }, first, h("span", { class: "evidence" }, second));
  const figures = (amount, unit, plus) => (Number(amount.count) || Number(amount.bytes)
    ? cell(size(amount, plus), counted(amount, unit, plus))
    : cell(h("span", { class: "muted" }, "–")));
  return h("tr", null,
    h("td", null, children, all > 0 && h("div", { class: "bars", "aria-hidden": "true" },
      h("div", { class: "live", style: share(live) }), h("div", { class: "old", style: share(history) }))),
    cell(size(live), keys ? h("a", { href: keys }, counted(live, "key")) : counted(live, "key")),
    history ? figures(history, "version") : cell("counting …"),
    figures(growth, "key", "+"));
}

const counted = ({ count: many, countEstimated }, unit, plus = "") =>
  `${countEstimated ? "~" : ""}${many > 0 ? plus : ""}${count(many)} ${unit}${Math.abs(many) === 1 ? "" : "s"}`;

function size(amount, plus = "") {
  const sign = amount.bytes > 0 ? plus : amount.bytes < 0 ? "-" : "";
  return `${amount.bytesEstimated ? "~" : ""}${sign}${inUnits(Math.abs(amount.bytes))}`;
}
