// The frame of the page. Everything is drawn again when something changes, a few times a second.

import { h, render } from "./lib/preact.js";
import { page as givenPage } from "./address.js";
import { connect, disconnect, isLost } from "./feed.js";
import { Load } from "./callers.js";
import { Health, health } from "./health.js";
import { Events } from "./events.js";
import { Fences } from "./fences.js";
import { Keys } from "./keys.js";
import { SignIn, needsLogin, renew, session, signOut } from "./login.js";
import { Members } from "./members.js";
import { Overview } from "./overview.js";
import { Space } from "./space.js";
import { nodes, store } from "./state.js";

const PAGES = [
  ["overview", "Overview", Overview],
  ["fences", "Fences", Fences],
  ["keys", "Keys", Keys],
  ["members", "Members", Members],
  ["events", "Events", Events],
  ["load", "Load", Load],
  ["space", "Space", Space],
];
const OF_PRINCIPALS = ["fences", "keys", "events", "load", "space"];
const THEMES = ["auto", "light", "dark"];
const FRAME_MILLIS = 200;

let theme = localStorage.getItem("theme") ?? "auto";
let drawnAt = 0;
let waits = false;

const current = () => PAGES.find(([id]) => id === givenPage()) ?? PAGES[0];

function App() {
  const [id, title, Page] = current();
  const state = needsLogin() && !nodes().some((each) => each.answers)
    ? { level: "warn", title: "Sign in to see this cluster", detail: "" }
    : health(isLost());
  document.title = `${state.level === "good" ? "" : "! "}${title} · Palisade`;
  return [
    h("a", { class: "skip", href: "#main", onClick: skip }, "Skip to content"),
    h("header", { class: "top" },
      h("div", { class: "bar" },
        h("a", { class: "brand", href: "#overview" },
          h("svg", { viewBox: "0 0 16 16", "aria-hidden": "true" },
            h("path", { d: "M1 14V5l2-3 2 3v9zm5 0V5l2-3 2 3v9zm5 0V5l2-3 2 3v9z" })),
          "Palisade"),
        h("nav", { "aria-label": "Pages" }, PAGES.map(([page, name]) =>
          h("a", { href: `#${page}`, "aria-current": page === id ? "page" : undefined }, name))),
        session.principal && h("button", { class: "plain", onClick: () => signOut(reconnect) },
          `Sign out ${session.principal}`),
        h("button", { class: "plain", onClick: nextTheme, "aria-label": `Colours: ${theme}` },
          theme.charAt(0).toUpperCase() + theme.slice(1)))),
    h("main", { id: "main", tabindex: -1 },
      h(Health, state),
      needsLogin() && h(SignIn, { changed: reconnect, why: session.closed ? `${capital(session.closed)}.`
        : "This cluster shows fences, leases, keys and logs only to its principals. The login stays in"
          + " the memory of this page." }),
      store.members.size > 0 && !session.closed && !(needsLogin() && OF_PRINCIPALS.includes(id)) &&
        h(Page, { key: session.principal })),
    h("footer", null,
      cluster(), "This console changes nothing. Keys ", h("kbd", null, "1"), " to ",
      h("kbd", null, PAGES.length), " switch pages."),
  ];
}

const capital = (words) => words.charAt(0).toUpperCase() + words.slice(1);

/** Another user, or other rights: reads all again. */
function reconnect() {
  if (session.closed) disconnect();
  else connect(changed);
  draw();
}

function cluster() {
  const status = nodes().find((each) => each.status)?.status;
  return status ? `Cluster ${status.clusterId}, version ${status.version}. ` : "";
}

function skip(event) {
  event.preventDefault();
  document.getElementById("main").focus();
}

function nextTheme() {
  theme = THEMES[(THEMES.indexOf(theme) + 1) % THEMES.length];
  localStorage.setItem("theme", theme);
  applyTheme();
  draw();
}

function applyTheme() {
  document.documentElement.dataset.theme = theme;
  store.theme = theme;
}

/** Draws soon; never more often than the eye can follow. */
export function changed() {
  if (waits) return;
  waits = true;
  setTimeout(() => requestAnimationFrame(draw), Math.max(0, drawnAt + FRAME_MILLIS - Date.now()));
}

function draw() {
  waits = false;
  drawnAt = Date.now();
  render(h(App), document.getElementById("app"));
}

addEventListener("hashchange", ({ oldURL }) => {
  draw();
  if (new URL(oldURL).hash.slice(1).split("?")[0] !== givenPage()) scrollTo(0, 0);
});
addEventListener("keydown", (event) => {
  const isTyping = /^(INPUT|SELECT|TEXTAREA)$/.test(document.activeElement?.tagName);
  const page = PAGES[Number(event.key) - 1];
  if (page && !isTyping && !event.ctrlKey && !event.metaKey && !event.altKey) {
    location.hash = page[0];
  }
});
applyTheme();
draw();
renew(reconnect);
