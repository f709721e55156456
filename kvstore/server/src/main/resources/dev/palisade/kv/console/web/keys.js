// Keys and their earlier versions, now or as of a moment.

import { Component } from "./lib/preact.js";
import { bytes, clock, count, hlcMillis, parameter, text } from "./format.js";
import { login } from "./login.js";
import { Empty, Panel, Table, h } from "./view.js";

const REFRESH_MILLIS = 2000;
const MOST_VERSIONS = 20;

async function ask(what, parameters) {
  const response = await fetch(`api/${what}?${new URLSearchParams(parameters)}`,
    { headers: login() });
  if (!response.ok) throw new Error(await response.text());
  const answer = await response.json();
  if (answer.error) throw new Error(answer.error);
  return answer;
}

/** The first key that does not begin with this prefix; a zero byte for the end of all keys. */
function afterPrefix(prefix) {
  const raw = [...new TextEncoder().encode(prefix)];
  while (raw.at(-1) === 255) raw.pop();
  if (raw.length === 0) return Uint8Array.of(0);
  raw[raw.length - 1]++;
  return Uint8Array.from(raw);
}

/** A revision, or a time of today; nothing for now. */
function moment(given) {
  const trimmed = given.trim();
  if (trimmed === "") return {};
  if (/^\d+$/.test(trimmed)) return { revision: trimmed };
  const at = /^\d{1,2}:\d\d(:\d\d)?$/.test(trimmed)
    ? new Date(`${new Date().toDateString()} ${trimmed}`)
    : new Date(trimmed);
  if (Number.isNaN(at.getTime())) {
    throw new Error(`'${trimmed}' is neither a revision nor a time such as 14:30:05`);
  }
  return { millis: at.getTime() };
}

export class Keys extends Component {
  state = { prefix: "", asOf: "", answer: null, error: "", chosen: null, versions: [] };

  componentDidMount() {
    this.load();
    this.timer = setInterval(() => this.state.asOf === "" && !document.hidden && this.load(),
      REFRESH_MILLIS);
  }

  componentWillUnmount() {
    clearInterval(this.timer);
  }

  async load() {
    const { prefix, asOf } = this.state;
    try {
      const answer = await ask("range",
        { from: parameter(prefix), to: parameter(afterPrefix(prefix)), ...moment(asOf) });
      if (prefix === this.state.prefix && asOf === this.state.asOf) {
        this.setState({ answer, error: "" });
      }
    } catch (problem) {
      this.setState({ error: problem.message });
    }
  }

  change(name, event) {
    this.setState({ [name]: event.target.value }, () => this.load());
  }

  /** Goes back from version to version, as far as history is kept. */
  async choose(kv) {
    this.setState({ chosen: kv, versions: [kv], end: "" });
    let last = kv;
    for (let i = 1; i < MOST_VERSIONS && Number(last.version) > 1; i++) {
      try {
        const earlier = await ask("get",
          { key: parameter(bytes(kv.key)), revision: Number(last.modRevision) - 1 });
        if (!earlier.kv || this.state.chosen !== kv) break;
        last = earlier.kv;
        this.setState({ versions: [...this.state.versions, last] });
      } catch (problem) {
        this.setState({ end: problem.message });
        break;
      }
    }
  }

  render(_, { prefix, asOf, answer, error, chosen }) {
    return h("div", { class: "columns" },
      h(Panel, {
        title: "Keys",
        aside: answer && h("span", { class: "small muted" }, `at revision ${count(answer.revision)}`),
      },
      h("div", { class: "form" },
        h("label", null, "Begin with",
          h("input", { id: "keys-begin", value: prefix, placeholder: "all keys", spellcheck: false,
            onInput: (event) => this.change("prefix", event) })),
        h("label", null, "As of a revision or a time",
          h("input", { id: "keys-as-of", value: asOf, placeholder: "now", spellcheck: false,
            onInput: (event) => this.change("asOf", event) }))),
      error ? h("p", { class: "empty bad", role: "alert" }, error) : this.list(answer, chosen)),
      chosen && this.detail());
  }

  list(answer, chosen) {
    if (!answer) return h(Empty, null, "Reading …");
    if (answer.kvs.length === 0) {
      return h(Empty, null, "No keys here. ", h("code", null, "palisade put greeting hello"),
        " writes one.");
    }
    return [
      h(Table, {
        label: "Keys",
        heads: [["Key"], ["Value"], ["Revision", "number"], ["Version", "number wide"],
          ["Written", "number wide"]],
      }, answer.kvs.map((kv) => h("tr", { key: kv.key, "aria-selected": String(kv.key === chosen?.key) },
        h("td", { class: "short" }, h("button", { class: "link mono", onClick: () => this.choose(kv) }, text(kv.key))),
        h("td", { class: "mono cut" }, shortened(text(kv.value))),
        h("td", { class: "number" }, count(kv.modRevision)),
        h("td", { class: "number wide" }, count(kv.version)),
        h("td", { class: "number wide" }, clock(hlcMillis(kv.hlc)))))),
      answer.more && h("p", { class: "small muted" }, "There are more. Type more of the key."),
    ];
  }

  detail() {
    const { chosen, versions, end } = this.state;
    return h(Panel, { title: "History of a key", id: "history" },
      h("p", null, h("code", null, text(chosen.key))),
      h("ol", { class: "news" }, versions.map((kv) =>
        h("li", { key: kv.modRevision },
          h("time", null, clock(hlcMillis(kv.hlc))),
          h("div", null, h("div", { class: "value mono" }, text(kv.value) || " "),
            h("span", { class: "evidence" }, `version ${count(kv.version)}, revision ${count(kv.modRevision)}`,
              kv.lease !== "0" && `, lease ${kv.lease}`))))),
      end && h("p", { class: "small muted" }, end));
  }
}

const shortened = (value) => (value.length > 120 ? `${value.slice(0, 120)} …` : value);
