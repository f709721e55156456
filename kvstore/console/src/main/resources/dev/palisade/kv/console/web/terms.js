// Who led when: a strip with a line for each node, thick while it led.

import { address, given } from "./address.js";
import { clock, duration, when } from "./format.js";
import { nodes, now, leaderships, outages } from "./state.js";
import { Node, Panel, colour, h } from "./view.js";

const SPANS = [["2 min", 120], ["15 min", 900], ["2 h", 7200]];
const ROW = 26;
const LABEL = 60;

export function Terms() {
  const chosen = Math.max(0, SPANS.findIndex(([, span]) => String(span) === given("seconds")));
  const seconds = SPANS[chosen][1];
  const to = now();
  const from = to - seconds * 1000;
  const x = (at) => 100 * Math.min(1, Math.max(0, (at - from) / (to - from)));
  const all = leaderships();
  const lines = nodes();
  const away = outages();
  const spans = h("span", null, SPANS.map(([name], i) =>
    h("button", {
      class: "plain", "aria-pressed": String(i === chosen), onClick: () => choose(i),
      style: { marginLeft: "4px" },
    }, name)));
  return h(Panel, { title: "Leadership", aside: spans, id: "terms" },
    h("svg", {
      class: "strip labelled", height: lines.length * ROW + 22, role: "img",
      "aria-label": `Who led in the last ${SPANS[chosen][0]}; the text below says the same`,
    },
    lines.map((node, row) => Line({ node, row, all, away, x, from, to })),
    [0, 0.5, 1].map((share) =>
      h("text", {
        class: "faint", y: lines.length * ROW + 16, x: `${x(from + share * (to - from))}%`,
        "text-anchor": share === 0 ? "start" : share === 1 ? "end" : "middle",
      }, share === 1 ? "now" : clock(from + share * (to - from))))),
    h("p", { class: "legend" }, all.slice(-3).reverse().map((leadership) =>
      h("span", { key: leadership.term, "data-term": leadership.term },
        h(Node, { id: leadership.node }), !leadership.to
          ? ` leads term ${leadership.term} since ${when(leadership.from)}`
          : ` led term ${leadership.term} for ${duration((leadership.to - leadership.from) / 1000)}`))));
}

function Line({ node, row, all, away, x, from, to }) {
  const y = row * ROW + ROW / 2;
  const own = all.filter((leadership) => leadership.node === node.id && (leadership.to || to) > from);
  const gaps = away.filter((each) => each.node === node.id && (each.to || to) > from);
  const width = (start, end) => `${Math.max(0.15, x(end) - x(start))}%`;
  return h("g", { key: node.endpoint },
    h("text", { x: -LABEL, y: y + 4 }, `node ${node.id || "?"}`),
    h("rect", { x: 0, width: "100%", y: y - 1, height: 2, fill: "var(--line)" }),
    own.map((leadership) => {
      const end = leadership.to || to;
      const share = x(end) - x(leadership.from);
      return [
        h("rect", {
          x: `${x(leadership.from)}%`, width: width(leadership.from, end), y: y - 8, height: 16, rx: 3,
          fill: colour(node.id),
        }),
        share > 9 && h("text", {
          x: `${x(leadership.from) + 0.8}%`, y: y + 4, style: { fill: "var(--surface)" },
        }, `term ${leadership.term}`),
      ];
    }),
    gaps.map((each) => h("rect", {
      x: `${x(each.from)}%`, width: width(each.from, each.to || to), y: y - 3, height: 6,
      fill: "var(--bad)",
    }, h("title", null, `node ${node.id} did not answer`))));
}

function choose(i) {
  location.hash = address("overview", { seconds: i > 0 ? String(SPANS[i][1]) : "" });
}
