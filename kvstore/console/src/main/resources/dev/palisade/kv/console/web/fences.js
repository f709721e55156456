// Fences and locks: who holds what, who waits, and what was refused.

import { address, given } from "./address.js";
import { count, duration, hexadecimal, hlcMillis, when } from "./format.js";
import { Holders, Protections } from "./holders.js";
import { Refusals } from "./overview.js";
import { Polled } from "./polled.js";
import { ask } from "./queries.js";
import { now, store } from "./state.js";
import { Client, Denied, Empty, Panel, Table, colour, h } from "./view.js";

const STEP = 30;
const MOST_ROWS = 50;

export const Fences = () => h(Polled, {
  ask: () => ask("locks", { leases: (store.leases?.leases ?? []).slice(0, MOST_ROWS).map((each) => each.lease) }),
  show: page,
});

function page(locks) {
  const all = [...(store.fences?.fences ?? [])]
    .sort((a, b) => Number(b.currentToken) - Number(a.currentToken));
  const chosen = given("name");
  const shown = chosen ? all.find((each) => each.fence === chosen) : all[0];
  return h("div", { class: "columns" },
    h("div", { class: "stack" }, h(Holders, locks), h(List, { all, shown }),
      chosen && !shown && store.fences && h(Empty, null, `No fence in this list is named ${chosen}.`),
      shown && h(Staircase, { fence: shown }),
      h(Leases, locks)),
    h("div", { class: "stack" }, h(Refusals, { most: 12 }), shown && h(Queue, { fence: shown }),
      h(Protections, locks)));
}

function holderOf(fence) {
  if (fence.kind === "EXTERNAL") return h("span", { class: "muted" }, "another system");
  if (fence.released || fence.currentToken === "0") return h("span", { class: "muted" }, "free");
  return fence.holder || h("span", { class: "muted" }, "unnamed");
}

const isHeld = (fence) => fence.kind !== "EXTERNAL" && !fence.released && fence.currentToken !== "0";

/** Says so if a table leaves rows out. */
const part = (all, more) => (more || all.length > MOST_ROWS) && h("span", { class: "small muted" },
  `${Math.min(MOST_ROWS, all.length)} of ${more ? "more than " : ""}${all.length}`);

function List({ all, shown }) {
  return h(Panel, {
    title: "Fences", id: "fence-list",
    aside: part(all, store.fences?.more),
  }, all.length === 0
    ? h(Denied, { what: "fences" }, "There are no fences yet. A fence gives each holder a higher token than the one",
      " before, and the store refuses writes with a lower one. Try ",
      h("code", null, "palisade lock NAME -- sleep 60"), ".")
    : h(Table, {
      label: "Fences",
      heads: [["Name"], ["Holder"], ["Token", "number"], ["Waiting", "number"], ["Held for", "number wide"]],
    }, all.slice(0, MOST_ROWS).map((fence) =>
      h("tr", { key: fence.fence, "aria-selected": String(fence === shown) },
        h("td", null, h("a", { class: "name", href: address("fences", { name: fence.fence }) }, fence.fence)),
        h("td", null, holderOf(fence)),
        h("td", { class: "number" }, String(fence.currentToken)),
        h("td", { class: "number" }, store.places.has(fence.fence)
          ? count(store.places.get(fence.fence).waiting) : "–"),
        h("td", { class: "number wide" }, isHeld(fence)
          ? duration(Math.max(1, (now() - hlcMillis(fence.sinceHlc)) / 1000)) : "–")))));
}

/** Each grant is a step up. A refused write shows at the step of its token, after a later one. */
function Staircase({ fence }) {
  const steps = store.steps.get(fence.fence) ?? [];
  const refused = store.past.get(fence.fence) ?? [];
  if (steps.length === 0) return null;
  const first = Math.min(...steps.map((each) => each.at || Infinity), ...refused.map((each) => each.at));
  const to = Math.max(now(), first + 10_000);
  const from = first - (to - first) * 0.15; // Room for a grant whose time is not known.
  const x = (at) => 1 + 97 * Math.max(0, (at - from) / (to - from));
  const height = steps.length * STEP + 24;
  const y = (step) => height - 28 - step * STEP;
  return h(Panel, { title: `Tokens of ${fence.fence}`, id: "staircase" },
    h("svg", {
      class: "strip", height, role: "img",
      "aria-label": `${steps.length} grants and ${refused.length} refused writes; the text below says the same`,
    },
    steps.map((step, i) => {
      const end = step.until || (steps[i + 1]?.at ?? to);
      return h("g", { key: step.token },
        h("rect", {
          x: `${x(step.at)}%`, width: `${Math.max(0.3, x(end) - x(step.at))}%`, y: y(i), height: 4,
          rx: 2, fill: i === steps.length - 1 && !fence.released ? colour(1) : "var(--muted)",
        }),
        h("text", {
          x: `${Math.min(x(step.at), 70)}%`, y: y(i) - 6,
        }, `${step.token} ${step.holder}`));
    }),
    refused.map((each) => {
      const step = Math.max(0, steps.findIndex((known) => known.token === each.token));
      return h("svg", { x: `${x(each.at)}%`, y: y(step) - 4, overflow: "visible" },
        h("path", { d: "M-5 0l10 12m0-12l-10 12", stroke: "var(--bad)", "stroke-width": 2.5 }),
        h("title", null, `token ${each.token}, refused ${each.times} times`));
    })),
    h("p", { class: "small muted" },
      `Token ${steps.at(-1).token} was granted at ${when(steps.at(-1).at)}. `,
      refused.length > 0
        ? h("span", { class: "bad" }, `Refused writes (crosses): ${count(refused.reduce((sum, each) => sum + each.times, 0))}.`)
        : "No write was refused."));
}

function Queue({ fence }) {
  const places = store.places.get(fence.fence)?.places ?? [];
  return h(Panel, { title: `Queue of ${fence.fence}` }, places.length === 0
    ? h(Empty, null, store.places.has(fence.fence) || !isHeld(fence)
      ? "Nobody waits." : "The console reads only the queues of the newest locks.")
    : h(Table, { label: "Queue", heads: [["Place"], ["Who"], ["Lease", "number"]] },
      places.map((place) => h("tr", { key: place.ticket },
        h("td", null, place.token === "0" ? place.position : "holds"),
        h("td", null, place.holder || "unnamed"),
        h("td", { class: "number" }, place.lease)))));
}

function Leases({ answer }) {
  const { leases = [], at, more } = store.leases ?? {};
  const ofKeys = (answer?.locks ?? []).filter((lock) => lock.ofKeys).flatMap((lock) => lock.contenders);
  return h(Panel, { title: "Leases", aside: part(leases, more) },
    leases.length === 0
      ? h(Denied, { what: "leases" }, "There are no leases. Keys and locks that are attached to a lease go with it.")
      : h(Table, {
        label: "Leases",
        heads: [["Lease"], ["", "wide"], ["Time left", "number"], ["Keys", "number"], ["Locks", "number"]],
      }, leases.slice(0, MOST_ROWS).map((lease) => {
        const left = Math.max(0, Number(lease.remainingMillis) - (now() - at));
        const client = answer?.clients[lease.lease];
        return h("tr", { key: lease.lease },
          h("td", null, `${lease.lease}, hex ${hexadecimal(lease.lease)}`,
            client && h("span", { class: "evidence" }, h(Client, client))),
          h("td", { class: "wide", style: { width: "20%" } }, h("div", { class: "left" },
            h("div", { style: { width: `${(100 * left) / Number(lease.ttlMillis)}%` } }))),
          h("td", { class: "number" }, duration(left / 1000)),
          h("td", { class: "number" }, lease.keys),
          h("td", { class: "number" }, Number(lease.places) + ofKeys.filter((each) => each.lease === lease.lease).length));
      })));
}
