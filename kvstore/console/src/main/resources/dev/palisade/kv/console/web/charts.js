// Load in the last minutes: operations a second, and how long writes took.

import uPlot from "./lib/uplot.js";
import { Component, createRef } from "./lib/preact.js";
import { clock, duration, rate } from "./format.js";
import { quantile, total } from "./load.js";
import { lastSecond, perSecond, recentTimes, seconds as knownSeconds, store } from "./state.js";
import { Panel, h } from "./view.js";

const SPAN_SECONDS = 120;
const HEIGHT = 180;

function resolved(names) {
  const probe = document.createElement("i");
  document.body.append(probe);
  const found = names.map((name) => {
    probe.style.color = `var(${name})`;
    return getComputedStyle(probe).color;
  });
  probe.remove();
  return found;
}

/** A chart that is made again when its width or the colours change. */
class Chart extends Component {
  place = createRef();

  componentDidMount() {
    this.observer = new ResizeObserver(() => this.make());
    this.observer.observe(this.place.current);
    this.media = matchMedia("(prefers-color-scheme: dark)");
    this.remake = () => this.make();
    this.media.addEventListener("change", this.remake);
  }

  componentWillUnmount() {
    this.observer.disconnect();
    this.media.removeEventListener("change", this.remake);
    this.plot?.destroy();
  }

  make() {
    this.plot?.destroy();
    const [muted, line, ...colours] = resolved(["--muted", "--line", ...this.props.colours]);
    const font = `12px ${getComputedStyle(document.body).fontFamily}`;
    const axis = { stroke: muted, font, ticks: { show: false }, grid: { stroke: line, width: 1 } };
    this.theme = store.theme;
    this.plot = new uPlot({
      width: Math.max(200, this.place.current.clientWidth),
      height: HEIGHT,
      legend: { show: false },
      cursor: { show: false },
      padding: [8, 4, 0, 0],
      scales: { x: { time: true }, ...this.props.scales },
      axes: [
        { ...axis, grid: { show: false }, size: 24, space: 90,
          values: (_, splits) => splits.map((at) => clock(at * 1000)) },
        { ...axis, size: 52, space: 32, ...this.props.axis },
      ],
      ...this.props.options(colours),
    }, this.props.data(), this.place.current);
  }

  componentDidUpdate() {
    if (!this.plot) return;
    if (this.theme !== store.theme) this.make();
    else this.plot.setData(this.props.data());
  }

  render({ label }) {
    return h("div", { ref: this.place, class: "chart", role: "img", "aria-label": label });
  }
}

/** The seconds that are over, without gaps. */
function seconds() {
  const last = lastSecond();
  const known = new Map(knownSeconds().map((each) => [each.second, each]));
  return Array.from({ length: SPAN_SECONDS }, (_, i) => last - SPAN_SECONDS + 1 + i)
    .map((second) => ({ second, of: known.get(second) }));
}

const series = (name) => seconds().map(({ of }) => (of ? of[name] : null));

export function Throughput() {
  const [writes, reads, failures] = ["writes", "reads", "failures"].map(perSecond);
  return h(Panel, {
    title: "Operations",
    aside: h("span", { class: "small muted" }, writes === null
      ? "not known"
      : `${rate(writes)} writes, ${rate(reads)} reads, ${rate(failures)} failed each second`),
  },
  h(Chart, {
    label: `Operations per second in the last two minutes, with at most ${rate(Math.max(0, ...series("writes")))} `
      + "writes; the line above says the newest figures",
    colours: ["--node-1", "--node-2", "--bad"],
    scales: { y: { range: (_, least, most) => [0, Math.max(10, most * 1.1)] } },
    axis: { values: (_, splits) => splits.map(rate) },
    data: () => [seconds().map((each) => each.second), series("writes"), series("reads"),
      series("failures")],
    options: (strokes) => ({
      series: [{}, ...strokes.map((stroke) =>
        ({ stroke, width: 1.5, points: { show: false } }))],
    }),
  }),
  h("p", { class: "legend" }, [["writes", 1], ["reads", 2]].map(([name, i]) =>
    h("span", { class: "node", style: { "--of": `var(--node-${i})` } }, name)),
  h("span", { class: "node", style: { "--of": "var(--bad)" } }, "refused or failed")));
}

export function Latency() {
  const times = recentTimes();
  const some = total(times) > 0;
  return h(Panel, {
    title: "Duration of writes",
    aside: h("span", { class: "small muted" }, some
      ? `median ${duration(quantile(times, 0.5))}, slowest 1 % ${duration(quantile(times, 0.99))}`
      : perSecond("writes") === null ? "not known" : "no writes in the last seconds"),
  },
  h(Chart, {
    label: "How long writes took in the last two minutes; the line above says the newest figures",
    colours: ["--node-1", "--text"],
    scales: { y: { distr: 3, log: 10, range: () => bounds() } },
    axis: {
      splits: (_, __, least, most) => decades(least, most),
      values: (_, splits) => splits.map(duration),
    },
    data: () => [seconds().map((each) => each.second),
      seconds().map(({ of }) => (of && total(of.times) > 0 ? quantile(of.times, 0.99) : null))],
    options: ([cell, line]) => ({
      series: [{}, { stroke: line, width: 1.25, points: { show: false } }],
      hooks: { drawAxes: [(plot) => heat(plot, cell)] },
    }),
  }),
  h("p", { class: "legend" },
    h("span", { class: "node", style: { "--of": "var(--node-1)" } }, "darker: more writes"),
    h("span", { class: "node", style: { "--of": "var(--text)" } }, "slowest 1 %")));
}

function bounds() {
  let least = 1e-3;
  let most = 0.1;
  for (const each of knownSeconds()) {
    for (const bucket of each.times.keys()) {
      least = Math.min(least, 2 ** ((bucket - 1) / 4));
      most = Math.max(most, 2 ** (bucket / 4));
    }
  }
  return [10 ** Math.floor(Math.log10(least)), 10 ** Math.ceil(Math.log10(most))];
}

function decades(least, most) {
  const first = Math.round(Math.log10(least));
  const last = Math.round(Math.log10(most));
  return Array.from({ length: last - first + 1 }, (_, i) => 10 ** (first + i));
}

/** A cell for each second and bucket; its strength is the share of that second's writes. */
function heat(plot, colour) {
  const pen = plot.ctx;
  pen.save();
  pen.beginPath();
  pen.rect(plot.bbox.left, plot.bbox.top, plot.bbox.width, plot.bbox.height);
  pen.clip();
  pen.fillStyle = colour;
  const width = Math.max(1, plot.valToPos(1, "x", true) - plot.valToPos(0, "x", true));
  for (const { second, of } of seconds()) {
    const all = of ? total(of.times) : 0;
    if (all === 0) continue;
    const left = plot.valToPos(second, "x", true) - width / 2;
    for (const [bucket, times] of of.times) {
      const top = plot.valToPos(2 ** (bucket / 4), "y", true);
      const bottom = plot.valToPos(2 ** ((bucket - 1) / 4), "y", true);
      pen.globalAlpha = 0.12 + 0.75 * Math.sqrt(times / all);
      pen.fillRect(left, top, width + 0.5, bottom - top + 0.5);
    }
  }
  pen.restore();
}
