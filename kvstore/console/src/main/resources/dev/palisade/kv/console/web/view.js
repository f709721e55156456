// Small parts that all pages share.

import { h } from "./lib/preact.js";
import { clock, when } from "./format.js";
import { now, store } from "./state.js";

export { h };

export const colour = (id) => `var(--node-${((id - 1) % 7) + 1})`;

export const Node = ({ id }) =>
  id ? h("span", { class: "node", style: { "--of": colour(id) } }, `node ${id}`)
    : h("span", { class: "muted" }, "unknown");

export const Panel = ({ title, aside, children, ...rest }) =>
  h("section", { class: "panel", "aria-label": title, ...rest },
    h("header", null, h("h2", null, title), aside), children);

/** Why a panel is empty: the user may not see its content, or there is none. */
export const Denied = ({ what, children }) =>
  h("p", { class: "empty" }, store.denied.has(what)
    ? `You may not see this: ${store.denied.get(what)}.`
    : children);

export const Empty = ({ children }) => h("p", { class: "empty" }, children);

/** A client by user, address and library. */
export const Client = ({ caller, connections = 1 }) => (caller?.address
  ? [caller.user && [h("strong", { class: "name" }, caller.user), " "],
    h("span", { class: "mono" }, caller.address), connections > 1 && ` and ${connections - 1} more`, " ",
    h("span", { class: "name muted" }, caller.library)]
  : h("span", { class: "muted" }, "unknown client"));

/** Names the nodes that an answer lacks. */
export const Missing = ({ missing }) => missing.map((each) => h("p", { class: "warn" }, `Incomplete: ${each}.`));

export const Table = ({ heads, children, label }) =>
  h("div", { class: "scroll", tabindex: 0, role: "region", "aria-label": label },
    h("table", null,
      h("thead", null, h("tr", null, heads.map(([name, type]) =>
        h("th", { scope: "col", class: type }, name)))),
      h("tbody", null, children)));

/** A list of things that happened, newest first. */
export const News = ({ items, most = 8 }) =>
  h("ol", { class: "news" }, items.slice(0, most).map((each) =>
    h("li", { key: each.key, class: now() - each.at < 2500 ? "fresh" : "" },
      h("time", { dateTime: new Date(each.at).toISOString(), title: clock(each.at, true) },
        when(each.at)),
      h("div", null, each.title, each.detail && h("span", { class: "evidence" }, each.detail),
        each.call?.caller && h("span", { class: "evidence" }, "from ", h(Client, each.call))))));
