// Asks the cluster again and again while a part of the page shows the answer.

import { Component } from "./lib/preact.js";

const REFRESH_MILLIS = 2000;

/** The audit log records each denied call. */
const DENIED_MILLIS = 60_000;

/** Calls `ask`, and gives `show` the last answer or why there is none. */
export class Polled extends Component {
  state = { answer: null, error: "" };

  componentDidMount() {
    this.round();
  }

  componentWillUnmount() {
    this.isGone = true;
  }

  async round() {
    if (this.isGone) return;
    let found = this.state;
    if (!document.hidden || !this.state.answer) {
      found = await this.props.ask().then(
        (answer) => ({ answer, error: "" }), (problem) => ({ answer: null, error: problem.message }));
      this.setState(found);
    }
    setTimeout(() => this.round(), found.error.includes("lacks the verb") ? DENIED_MILLIS : REFRESH_MILLIS);
  }

  render({ show }, state) {
    return show(state);
  }
}
