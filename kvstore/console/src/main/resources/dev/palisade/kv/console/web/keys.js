// Keys, a page at a time, now or as of a moment. The address says which.

import { Component } from "./lib/preact.js";
import { address, given, givenBytes } from "./address.js";
import { bytes, count, hlcMillis, parameter, readable, text, when } from "./format.js";
import { History } from "./history.js";
import { after, moment, pageFrom, startBefore, startsWith } from "./queries.js";
import { leader } from "./state.js";
import { Empty, Panel, Table, h } from "./view.js";

const REFRESH_MILLIS = 2000;

/** There is no room for a second column, as in style.css. */
const narrow = matchMedia("(max-width: 1000px)");

/** What the address asks for; `from` is empty on the first page. */
function wanted() {
  const prefix = givenBytes("prefix");
  const from = givenBytes("from");
  return {
    prefix, from: from.length > prefix.length && startsWith(from, prefix) ? from : "",
    "as-of": given("as-of"), key: givenBytes("key"),
  };
}

const link = (changes) => address("keys", { ...wanted(), ...changes });

/** The address of the list alone, whichever key is open. */
const listed = () => link({ key: "" });

/** A time as it means the same on another day and in another time zone. */
function lasting(asOf) {
  try {
    const { millis } = moment(asOf);
    return millis ? new Date(millis).toISOString() : asOf;
  } catch {
    return asOf; // The list says what is wrong with it.
  }
}

export class Keys extends Component {
  state = { of: "", answer: null, error: "", round: 0, typed: null };

  componentDidMount() {
    this.componentDidUpdate();
    this.timer = setInterval(() => {
      if ((!given("as-of") || this.state.error) && !document.hidden) this.load();
    }, REFRESH_MILLIS);
  }

  componentWillUnmount() {
    clearInterval(this.timer);
  }

  componentDidUpdate() {
    const asked = `${leader()?.id} ${listed()}`;
    if (asked !== this.asked) {
      this.asked = asked;
      this.load();
    }
    if (this.state.of === listed() && this.placed !== location.hash) {
      this.placed = location.hash;
      this.place();
    }
  }

  /** Keeps a key under the finger when a history above it closes; otherwise brings it into view. */
  place() {
    const chosen = document.querySelector("#keys [aria-current]");
    if (this.tapped?.link.isConnected) {
      scrollBy(0, this.tapped.link.getBoundingClientRect().top - this.tapped.top);
    }
    if (chosen && (narrow.matches || !this.tapped)) chosen.scrollIntoView({ block: "nearest" });
    const panel = document.getElementById("keys");
    const isTurned = this.placedList !== listed() && this.state.typed?.to !== location.hash;
    if (!chosen && isTurned && panel.getBoundingClientRect().top < 0) panel.scrollIntoView();
    this.tapped = null;
    this.placedList = listed();
  }

  async load() {
    const { prefix, from, "as-of": asOf } = wanted();
    const of = listed();
    const found = await pageFrom(prefix, from || prefix, asOf).then(
      (answer) => ({ answer, error: "" }), (problem) => ({ answer: null, error: problem.message }));
    if (of === listed()) this.setState({ of, ...found, round: this.state.round + 1 });
  }

  /** All that is typed into a field at one go is a single step for the browser's Back. */
  type(name, value) {
    const to = link({ [name]: name === "as-of" ? lasting(value) : value, from: "",
      ...(name === "prefix" && { key: "" }) });
    const isFurther = this.state.typed?.name === name && this.state.typed.to === location.hash;
    history[isFurther ? "replaceState" : "pushState"](null, "", to);
    this.setState({ typed: { name, value, to } });
  }

  async turnBack(event) {
    event.preventDefault();
    const { prefix, from, "as-of": asOf } = wanted();
    try {
      location.hash = link({ from: await startBefore(prefix, from, asOf), key: "" });
    } catch (problem) {
      this.setState({ error: problem.message });
    }
  }

  render(_, { answer, error, round }) {
    const { prefix, key, "as-of": asOf } = wanted();
    const listedAs = (name) => answer?.kvs.find((kv) => parameter(bytes(kv.key)) === parameter(name));
    const chosen = listedAs(key);
    // While this stays the same, so does the history.
    const stamp = `${chosen?.modRevision ?? answer?.revision ?? round} ${leader()?.status.compactedRevision}`;
    const history = key.length > 0 && (answer || error) &&
      h(History, { key: link({ prefix: "", from: "" }), name: key, asOf, round, stamp });
    const isInList = narrow.matches && chosen && !error;
    return h("div", { class: "columns" },
      h(Panel, {
        title: "Keys", id: "keys",
        aside: answer && h("span", { class: "small muted" }, `at revision ${answer.revision}`),
      },
      h("div", { class: "form" },
        h("label", null, "Begin with", this.input("prefix", "keys-begin", readable(prefix), "all keys")),
        h("label", null, "As of a revision or a time", this.input("as-of", "keys-as-of", asOf, "now"))),
      error
        ? h("p", { class: "empty bad", role: "alert" }, error)
        : this.list(answer, chosen, isInList && history),
      !listedAs(prefix) && h("p", { class: "small muted" }, "A deleted key is not listed. ", prefix.length > 0
        ? h("a", { id: "unlisted", href: link({ key: prefix }) }, "Show the history of the key ",
          h("span", { class: "mono name" }, shortened(readable(prefix))))
        : "Type its whole name to see its history.")),
      history && !isInList && h(Panel, { title: "History of a key", id: "history", tabindex: 0 }, history));
  }

  input(name, id, shown, placeholder) {
    const { typed } = this.state;
    return h("input", {
      id, placeholder, spellcheck: false, autocapitalize: "off", autocomplete: "off",
      value: typed?.name === name && typed.to === location.hash ? typed.value : shown,
      onInput: (event) => this.type(name, event.target.value),
    });
  }

  list(answer, chosen, history) {
    if (!answer) return h(Empty, null, "Reading …");
    if (answer.kvs.length === 0) {
      return [listed() === "#keys"
        ? h(Empty, null, "No keys here. ", h("code", null, "palisade put greeting hello"), " writes one.")
        : h(Empty, null, "No keys here."), this.pages(answer)];
    }
    return [
      this.pages(answer),
      h(Table, {
        label: "Keys",
        heads: [["Key"], ["Value"], ["Revision", "number"], ["Version", "number wide"],
          ["Written", "number wide"]],
      }, answer.kvs.flatMap((kv) => [
        this.row(kv, kv === chosen),
        ...(kv === chosen && history
          ? [h("tr", { key: " ", class: "opened" }, h("td", { id: "history", colspan: 5 }, history))]
          : []),
      ])),
      this.pages(answer),
    ];
  }

  row(kv, isChosen) {
    const tap = ({ currentTarget: link }) => {
      this.tapped = { link, top: link.getBoundingClientRect().top };
    };
    return h("tr", { key: kv.key, "aria-selected": String(isChosen) },
      h("td", { class: "key" }, h("a", {
        class: "mono name", "aria-current": isChosen ? "true" : undefined, onClick: tap,
        href: link({ key: isChosen && narrow.matches ? "" : bytes(kv.key) }),
      }, shortened(text(kv.key)))),
      h("td", { class: "mono cut" }, shortened(text(kv.value))),
      h("td", { class: "number" }, String(kv.modRevision)),
      h("td", { class: "number wide" }, count(kv.version)),
      h("td", { class: "number wide" }, when(hlcMillis(kv.hlc))));
  }

  pages({ kvs, more }) {
    const isLater = wanted().from.length > 0;
    const first = link({ from: "", key: "" });
    return (isLater || more) && h("p", { class: "pages" },
      isLater && h("a", { href: first }, "First page"),
      isLater && h("a", { href: first, rel: "prev", onClick: (event) => this.turnBack(event) }, "Previous page"),
      more && h("a", { href: link({ from: after(bytes(kvs.at(-1).key)), key: "" }), rel: "next" }, "Next page"));
  }
}

const shortened = (value) => (value.length > 120 ? `${value.slice(0, 120)} …` : value);
