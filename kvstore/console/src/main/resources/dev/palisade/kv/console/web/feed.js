// Receives the events of the server. If this node ends, the page moves to one that answers.

import { login } from "./login.js";
import { forget, receive, store, nodes } from "./state.js";

const PATIENCE_MILLIS = 2000;
const RETRY_MILLIS = 100;
const SILENCE_MILLIS = 4000; // A node that runs sends several messages a second.

let reading = null;
let heardAt = 0;

/** Reads with the current login; ends what was read with another one. */
export function connect(changed) {
  reading?.abort();
  reading = new AbortController();
  heardAt = 0;
  forget();
  read(reading.signal, changed);
  if (!store.isWatched) {
    store.isWatched = true;
    setInterval(() => {
      // The connection to a paused node stays open.
      if (heardAt && Date.now() - heardAt > SILENCE_MILLIS) store.lostSince ||= heardAt;
      if (isLost()) moveOn();
      changed();
    }, 1000);
  }
}

export function disconnect() {
  reading?.abort();
  heardAt = 0;
  forget();
}

/** The server ends each answer after a while, and the page asks again at once. */
async function read(signal, changed) {
  let last = 0;
  while (!signal.aborted) {
    let wait = RETRY_MILLIS;
    try {
      const headers = { ...login(), "Last-Event-ID": String(last) };
      const response = await fetch("feed", { headers, signal });
      if (!response.ok) throw new Error(await response.text());
      for await (const { id, type, data } of messages(response.body)) {
        if (signal.aborted) return;
        last = id;
        store.lostSince = 0;
        heardAt = Date.now();
        receive(type, data);
        changed();
      }
    } catch {
      store.lostSince ||= Date.now();
      wait = PATIENCE_MILLIS / 4;
    }
    await new Promise((resolve) => setTimeout(resolve, wait));
  }
}

/** The server-sent events of an answer. An EventSource could not send the login. */
async function* messages(body) {
  const reader = body.pipeThrough(new TextDecoderStream()).getReader();
  let text = "";
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    const blocks = (text + part.value).split("\n\n");
    text = blocks.pop();
    for (const block of blocks) {
      const fields = new Map(block.split("\n").map((line) => {
        const colon = line.indexOf(": ");
        return [line.slice(0, colon), line.slice(colon + 2)];
      }));
      if (fields.has("data")) {
        yield { id: fields.get("id"), type: fields.get("event"), data: JSON.parse(fields.get("data")) };
      }
    }
  }
}

export const isLost = () => store.lostSince > 0 && Date.now() - store.lostSince > PATIENCE_MILLIS;

async function moveOn() {
  for (const node of nodes()) {
    const endpoint = node.status?.adminEndpoint;
    if (!endpoint || endpoint === location.host) continue;
    try {
      const other = `${location.protocol}//${endpoint}/`;
      await fetch(`${other}livez`, { mode: "no-cors", signal: AbortSignal.timeout(1000) });
      if (isLost()) location.replace(`${other}console/${location.hash}`);
      return;
    } catch {
      // That one does not answer either.
    }
  }
}
