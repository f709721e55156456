// The end of the log on every node, as it grows. A mark for every few entries moves with the log.

import { Component, createRef } from "./lib/preact.js";
import { count } from "./format.js";
import { leader, nodes } from "./state.js";
import { Node, Panel, Table, h } from "./view.js";

const ROW = 26;
const THICK = 10;
const STATES = {
  replicate: "follows", probe: "is looked for", snapshotting: "gets a snapshot", leads: "leads",
};
const LEAST_SPAN = 40;
const SMOOTHING_MILLIS = 250;

/** How far each node's log reaches, as the leader knows it, or as the node said itself. */
function positions() {
  const leads = leader();
  const known = new Map((leads?.status.peers ?? []).map((each) => [each.node, each]));
  const last = Number(leads?.status.lastIndex ?? 0);
  return {
    last,
    committed: Number(leads?.status.commitIndex ?? 0),
    lines: nodes().map((node) => {
      const match = Number(known.get(node.id)?.matchIndex ?? 0);
      const own = Number(node.status?.durableIndex ?? 0);
      const durable = node.id === leads?.id ? own : Math.max(match, Math.min(own, last));
      return {
        id: node.id, answers: node.answers, durable, behind: Math.max(0, last - durable),
        isKnown: node.answers || durable > 0, // A new leader has not heard of a stopped node.
        applied: node.answers ? Number(node.status.appliedIndex) : 0,
        state: node.id === leads?.id ? "leads" : (known.get(node.id)?.state ?? "unknown"),
      };
    }),
  };
}

class Tracks extends Component {
  canvas = createRef();
  shown = new Map();
  lastFrame = 0;

  componentDidMount() {
    this.isStill = matchMedia("(prefers-reduced-motion: reduce)").matches;
    this.frame = requestAnimationFrame((at) => this.draw(at));
  }

  componentWillUnmount() {
    cancelAnimationFrame(this.frame);
  }

  /** Moves a value towards what it should be, so that the eye can follow. */
  ease(name, target, passed) {
    const before = this.shown.get(name) ?? target;
    const isFar = Math.abs(target - before) > 1e6;
    const share = this.isStill || isFar ? 1 : 1 - Math.exp(-passed / SMOOTHING_MILLIS);
    const next = Math.abs(target - before) < 0.05 ? target : before + (target - before) * share;
    this.shown.set(name, next);
    return next;
  }

  draw(at) {
    this.frame = requestAnimationFrame((next) => this.draw(next));
    const canvas = this.canvas.current;
    const { last, committed, lines } = positions();
    const passed = Math.min(1000, at - this.lastFrame);
    const isMoving = [...this.shown].some(([name, value]) => value !== this.targets?.get(name));
    if (document.hidden || (!isMoving && at - this.lastFrame < 200)) return;
    this.lastFrame = at;
    const scale = devicePixelRatio || 1;
    const width = canvas.clientWidth;
    const height = lines.length * ROW;
    if (canvas.width !== width * scale || canvas.height !== height * scale) {
      canvas.width = width * scale;
      canvas.height = height * scale;
      canvas.style.height = `${height}px`;
    }
    const pen = canvas.getContext("2d");
    pen.setTransform(scale, 0, 0, scale, 0, 0);
    pen.clearRect(0, 0, width, height);
    const style = getComputedStyle(canvas);
    const ink = this.colours(style, lines);
    const furthest = Math.max(...lines.filter((each) => each.answers).map((each) => each.behind), 0);
    this.targets = new Map([["last", last], ["committed", committed],
      ["span", Math.max(LEAST_SPAN, furthest * 1.3)],
      ...lines.map((each) => [`n${each.id}`, each.durable])]);
    const span = this.ease("span", this.targets.get("span"), passed);
    const end = this.ease("last", last, passed);
    const left = 68;
    const room = width - left - 8;
    const x = (index) => left + room * Math.max(0, 1 - (end - index) / span);
    const step = 10 ** Math.max(0, Math.ceil(Math.log10(span / 12)));
    lines.forEach((line, row) => {
      const y = row * ROW + ROW / 2;
      const reach = this.ease(`n${line.id}`, line.durable, passed);
      pen.fillStyle = ink.track;
      pen.fillRect(left, y - THICK / 2, room, THICK);
      pen.fillStyle = ink[line.id];
      pen.globalAlpha = line.answers ? 1 : 0.35;
      pen.fillRect(left, y - THICK / 2, Math.max(0, x(reach) - left), THICK);
      pen.fillStyle = ink.surface;
      for (let mark = Math.ceil((end - span) / step) * step; mark < reach; mark += step) {
        if (mark > 0) pen.fillRect(x(mark), y - THICK / 2, 1.5, THICK);
      }
      pen.globalAlpha = 1;
      pen.fillStyle = ink.text;
      pen.font = `12px ${style.fontFamily}`;
      pen.textBaseline = "middle";
      pen.fillText(`node ${line.id || "?"}`, 0, y);
    });
    pen.fillStyle = ink.text;
    pen.fillRect(x(this.ease("committed", committed, passed)) - 1, 2, 2, height - 4);
  }

  /** The canvas does not know custom properties, so elements resolve them. */
  colours(style, lines) {
    const key = `${style.color} ${lines.map((each) => each.id)}`;
    if (this.colourKey !== key) {
      this.colourKey = key;
      const probe = document.createElement("i");
      document.body.append(probe);
      const resolve = (name) => {
        probe.style.color = `var(${name})`;
        return getComputedStyle(probe).color;
      };
      this.resolved = {
        track: resolve("--sunken"), surface: resolve("--surface"), text: resolve("--text"),
        ...Object.fromEntries(lines.map(({ id }) =>
          [id, resolve(`--node-${((Math.max(1, id) - 1) % 7) + 1}`)])),
      };
      probe.remove();
    }
    return this.resolved;
  }

  shouldComponentUpdate() {
    return false; // It draws by itself.
  }

  render() {
    return h("canvas", {
      ref: this.canvas, style: { width: "100%" }, role: "img",
      "aria-label": "The end of the log on every node; the table below says the same",
    });
  }
}

export function Replication() {
  const { last, committed, lines } = positions();
  return h(Panel, {
    title: "Replication", id: "replication",
    aside: h("span", { class: "small muted" }, `committed up to entry ${count(committed)}`),
  },
  h(Tracks),
  h("p", { class: "legend" },
    "The bar is what a node has on disk; the line is what a majority has."),
  h(Table, {
    label: "Replication",
    heads: [["Node"], ["State"], ["On disk", "number"], ["Behind", "number"], ["Applied", "number wide"]],
  }, lines.map((each) =>
    h("tr", { key: each.id },
      h("td", null, h(Node, { id: each.id })),
      h("td", null, each.answers ? STATES[each.state] ?? each.state : h("span", { class: "bad" }, "does not answer")),
      h("td", { class: "number" }, each.isKnown ? count(each.durable) : "–"),
      h("td", { class: "number" }, last && each.isKnown ? count(each.behind) : "–"),
      h("td", { class: "number wide" }, each.answers ? count(each.applied) : "–")))));
}
