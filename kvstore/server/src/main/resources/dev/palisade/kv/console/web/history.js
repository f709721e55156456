// The versions of one key, newest first, as far as history is kept.

import { Component } from "./lib/preact.js";
import { address } from "./address.js";
import { count, hlcMillis, readable, text, when } from "./format.js";
import { moment, version } from "./queries.js";
import { Empty, h } from "./view.js";

const AT_ONCE = 20;

/** Looks again whenever `round` changes. Its parent makes a new one for another key or moment. */
export class History extends Component {
  state = { versions: null, problem: "" };
  most = AT_ONCE;

  componentDidMount() {
    this.load();
  }

  componentDidUpdate({ round }) {
    if (round !== this.props.round) this.load();
  }

  loadMore() {
    this.most += AT_ONCE;
    this.load();
  }

  /** Goes back from version to version; those that it has already are not read again. */
  async load() {
    if (this.isLoading) return;
    this.isLoading = true;
    const { name, asOf } = this.props;
    const known = this.state.versions ?? [];
    const versions = [];
    let problem = "";
    try {
      for (let kv = await version(name, moment(asOf)); kv;) {
        versions.push(kv);
        if (versions.length > known.length) this.setState({ versions: [...versions] });
        if (versions.length === this.most || Number(kv.version) === 1) break;
        const { createRevision, version: number, modRevision } = kv;
        kv = known.find((each) => each.createRevision === createRevision && Number(each.version) === number - 1)
          ?? await version(name, { revision: Number(modRevision) - 1 });
      }
    } catch (error) {
      problem = error.message;
    }
    this.isLoading = false;
    this.setState({ versions, problem });
  }

  render({ name, asOf }, { versions, problem }) {
    const slash = name.slice(0, -1).lastIndexOf("/".charCodeAt(0));
    const prefix = name.slice(0, slash + 1);
    return [
      h("p", null, h("code", { class: "name" }, readable(name))),
      slash >= 0 && h("p", { class: "small muted" }, "All keys below ",
        h("a", { class: "mono name", href: address("keys", { prefix, "as-of": asOf }) }, readable(prefix))),
      !versions && h(Empty, null, "Reading …"),
      versions?.length === 0 && !problem &&
        h(Empty, null, asOf ? "This key did not exist then." : "This key does not exist."),
      h("ol", { class: "news" }, versions?.map((kv) =>
        h("li", { key: kv.modRevision },
          h("time", null, when(hlcMillis(kv.hlc))),
          h("div", null, h("div", { class: "value mono" }, text(kv.value) || " "),
            h("span", { class: "evidence" }, `version ${count(kv.version)}, revision ${count(kv.modRevision)}`,
              kv.lease !== "0" && `, lease ${kv.lease}`))))),
      problem && h("p", { class: "small muted" }, problem),
      !problem && versions?.length >= this.most && versions.at(-1)?.version > 1 &&
        h("button", { class: "plain", onClick: () => this.loadMore() }, "Earlier versions"),
    ];
  }
}
