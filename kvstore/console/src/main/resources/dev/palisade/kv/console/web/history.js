// What happened to one key, newest first. The server finds the differences and the commands, as
// for `palisade top key`.

import { Component } from "./lib/preact.js";
import { address } from "./address.js";
import { clock, count, hlcMillis, readable, text, when } from "./format.js";
import { changes, moment, version } from "./queries.js";
import { Empty, h } from "./view.js";

const MARKS = { "+": "good", "-": "bad" };

/**
 * Looks again in each `round` in which `stamp` is new. Its parent makes a new one for another key
 * or moment.
 */
export class History extends Component {
  state = { page: null, problem: "" };
  starts = []; // The revisions at which the pages after the first begin, up to the one shown.

  componentDidMount() {
    this.load();
  }

  componentDidUpdate({ round }) {
    if (round === this.props.round || this.loading) return;
    const selection = getSelection();
    const isCopying = !selection.isCollapsed && document.getElementById("history")?.contains(selection.anchorNode);
    const isOld = this.stamp !== this.props.stamp && this.starts.length === 0;
    if (this.state.problem || (isOld && !isCopying)) this.load();
  }

  async turnTo(starts) {
    this.starts = starts;
    this.setState({ page: null, problem: "" });
    await this.load();
    document.getElementById("history")?.scrollIntoView({ block: "nearest" });
  }

  async load() {
    const { name, asOf, stamp } = this.props;
    const read = async () => changes(name, moment(this.starts.at(-1) ?? asOf));
    const loading = read().then(
      (page) => ({ page, problem: "" }), (error) => ({ page: null, problem: error.message }));
    Object.assign(this, { loading, stamp });
    const found = await loading;
    if (this.loading !== loading) return;
    this.loading = null;
    this.setState(found);
  }

  render({ name, asOf }, { page, problem }) {
    const slash = name.slice(0, -1).lastIndexOf("/".charCodeAt(0));
    const prefix = name.slice(0, slash + 1);
    const isFirst = this.starts.length === 0;
    const turn = (label, starts) => h("button", { class: "plain", onClick: () => this.turnTo(starts) }, label);
    return [
      h("p", null, h("code", { class: "name" }, readable(name))),
      slash >= 0 && h("p", { class: "small muted" }, "All keys below ",
        h("a", { class: "mono name", href: address("keys", { prefix, "as-of": asOf }) }, readable(prefix))),
      !page && !problem && h(Empty, null, "Reading …"),
      page && isFirst && !(page.changes[0]?.version > 0) &&
        h("p", null, asOf ? "This key did not exist then." : "This key does not exist."),
      h("ol", { class: "changes" }, page?.changes.map((change, i) => h(Change, {
        key: change.revision, name, change, isNewest: i === 0 && isFirst && !asOf,
        readableAt: Math.max(change.revision, page.compactedRevision),
      }))),
      h("p", { class: problem ? "bad" : "small muted" }, problem || page?.end),
      h("p", { class: "pages" },
        !isFirst && turn("Later versions", this.starts.slice(0, -1)),
        page?.nextRevision > 0 && turn("Earlier versions", [...this.starts, page.nextRevision])),
    ];
  }
}

function Change({ name, change, isNewest, readableAt }) {
  const { action, revision, hlc, version: number, valueBytes, lease, diff, notes, undo } = change;
  return h("li", null,
    h("strong", null, action), " ", h("time", { title: clock(hlcMillis(hlc), true) }, when(hlcMillis(hlc))),
    h("span", { class: "evidence" },
      number > 0 && `version ${count(number)}, `, `revision ${revision}`,
      number > 0 && `, ${count(valueBytes)} bytes`,
      lease !== "0" && `, lease ${lease} (${hexadecimal(BigInt(lease))})`),
    diff.lines.length > 0 && h("div", { class: "value mono diff", tabindex: 0 },
      diff.lines.map((line) => h("div", { class: MARKS[line[0]] }, line))),
    notes.map((note) => h("span", { class: "evidence" }, note)),
    valueBytes > 0 && h(WholeValue, { name, revision: readableAt }),
    undo && [
      h("span", { class: "evidence" }, isNewest ? "To undo this:" : "To undo this and all later changes:"),
      h("code", { class: "undo name" }, undo)]);
}

/** A lease as etcdctl prints it. */
const hexadecimal = (id) => (id < 0 ? `-${(-id).toString(16).padStart(15, "0")}` : id.toString(16).padStart(16, "0"));

/** Reads a value only when somebody wants to see it. */
class WholeValue extends Component {
  state = { value: "", problem: "" };

  async toggle(isOpen) {
    const { name, revision } = this.props;
    try {
      this.setState({ value: isOpen ? text((await version(name, { revision })).value) : "", problem: "" });
    } catch (error) {
      this.setState({ problem: error.message });
    }
  }

  render(_, { value, problem }) {
    return h("details", { onToggle: (event) => this.toggle(event.target.open) },
      h("summary", { class: "small muted" }, "Whole value"),
      value ? h("div", { class: "value mono", tabindex: 0 }, value) : h("p", { class: "small" }, problem || "Reading …"));
  }
}
