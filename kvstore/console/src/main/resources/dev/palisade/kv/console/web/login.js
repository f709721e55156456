// Who looks. The login is only in this page's memory: closing or reloading the page forgets it.

import { Component } from "./lib/preact.js";
import { Panel, h } from "./view.js";

const RENEW_MILLIS = 5000;
const RETRY_MILLIS = 500;

export const session = { principal: "", enforced: false, closed: "" };

let header = "";
let known = ""; // The last answer.

/** The headers of every request for data. */
export const login = () => (header ? { Authorization: header } : {});

/** Whether the cluster shows little before its user signs in. */
export const needsLogin = () => Boolean(session.closed) || (session.enforced && !session.principal);

async function who(asked) {
  const response = await fetch("api/who", { headers: asked ? { Authorization: asked } : {} });
  return response.json();
}

/** Keeps asking whether data may be shown; calls `changed` when the answer changes. */
export async function renew(changed) {
  await update(changed);
  setTimeout(() => renew(changed), known ? RENEW_MILLIS : RETRY_MILLIS);
}

async function update(changed) {
  try {
    const asked = header;
    const answer = await who(asked);
    // Without a leader nobody knows who may see what, and the page shows what it can.
    if ((!answer.error || !known) && asked === header) become(answer, changed);
  } catch {
    // The node does not answer; the feed notices it too.
  }
}

function become({ principal = "", enforced = false, closed = "" }, changed) {
  Object.assign(session, { principal, enforced, closed });
  const now = JSON.stringify(session);
  if (now === known) return;
  known = now;
  changed();
}

/**
 * A password comes with a name, as in the files for --login, and every character of it counts. A
 * token has no colon and no spaces.
 */
function headerOf(given) {
  const bytes = new TextEncoder().encode(given);
  return given.includes(":")
    ? `Basic ${btoa(String.fromCharCode(...bytes))}`
    : `Bearer ${given.trim()}`;
}

export class SignIn extends Component {
  state = { given: "", problem: "", isAsked: false };

  async submit(event) {
    event.preventDefault();
    const asked = headerOf(this.state.given);
    if (!/^\w+ [!-~]+$/.test(asked)) {
      this.setState({ problem: "this is no token; with a password, type name:password" });
      return;
    }
    this.setState({ isAsked: true, problem: "" });
    try {
      const answer = await who(asked);
      const problem = answer.closed ?? answer.error ?? "";
      this.setState({ isAsked: false, problem });
      if (!problem) {
        header = asked;
        become(answer, this.props.changed);
      }
    } catch {
      this.setState({ isAsked: false, problem: "this node does not answer; try again" });
    }
  }

  render({ why }, { given, problem, isAsked }) {
    return h(Panel, { title: "Sign in", id: "sign-in" },
      h("p", { class: "muted" }, why),
      h("form", { class: "login", onSubmit: (event) => this.submit(event) },
        h("label", null, "Token, or name:password",
          h("input", { type: "password", autocomplete: "off", value: given, required: true,
            onInput: (event) => this.setState({ given: event.target.value }) })),
        h("button", { class: "plain", disabled: isAsked }, isAsked ? "Signing in …" : "Sign in")),
      problem && h("p", { class: "empty bad", role: "alert" }, problem));
  }
}

export function signOut(changed) {
  header = "";
  known = "";
  return update(changed);
}
