// The locks and elections of both APIs with their clients, and whom a protected prefix refused.

import { address } from "./address.js";
import { ago, bytes, count, hexadecimal, hlcMillis, text } from "./format.js";
import { now, store } from "./state.js";
import { Client, Empty, Missing, Panel, Table, h } from "./view.js";

const REASONS = {
  NO_TOKEN: "without a token", TOKEN_NOT_LIVE: "with a token that is not live",
  COMPARE_FAILED: "without holding the lock",
};

export const Holders = ({ answer, error }) => h(Panel, {
  title: "Holders and waiters", id: "holders",
  aside: answer?.more && h("span", { class: "small muted" }, "there may be more"),
}, answer && h(Missing, answer), answer?.locks.length > 0
  ? h("ol", { class: "locks" }, answer.locks.map((lock) => h(Lock, { lock, clients: answer.clients })))
  : h(Empty, null, answer ? "Nobody holds a lock or leads an election, through either API." : error || "Reading …"));

function Lock({ lock, clients }) {
  const name = bytes(lock.name);
  const unlisted = lock.waiting - lock.contenders.filter((each) => !each.holds).length;
  return h("li", null,
    h("p", null,
      h("a", { class: "mono name", href: lock.ofKeys ? address("keys", { prefix: name }) : address("fences", { name }) },
        text(lock.name)), " ",
      h("span", { class: "tag" }, lock.ofKeys ? "etcd" : "native"), " ",
      lock.waiting > 0 && h("span", { class: "warn" }, `${count(lock.waiting)} waiting`)),
    lock.blockedBy && h("p", { class: "warn" }, "Nobody holds it. All wait behind the key ",
      h("code", { class: "name" }, text(lock.blockedBy)),
      ", which is not part of this lock. Move that key, or rename the lock."),
    h("ol", { class: "news" }, lock.contenders.map((each) =>
      h(Contender, { each, client: clients[each.lease], since: lock.ofKeys ? "key written" : "granted" }))),
    unlisted > 0 && h("p", { class: "small muted" }, `and ${count(unlisted)} more`));
}

const Contender = ({ each, client, since }) => h("li", null,
  h(each.holds ? "strong" : "span", null, each.holds ? "holds" : "waits"),
  h("div", null, each.name && [h("span", { class: "name" }, text(each.name)), " · "],
    h(Client, { caller: client?.caller }),
    h("span", { class: "evidence" },
      each.sinceHlc !== "0" && `${since} ${ago(now() - hlcMillis(each.sinceHlc))}; `,
      `lease ${each.lease}, hex ${hexadecimal(each.lease)}`, client && `, renewed ${ago(client.ageMillis)}`)));

/** Only an administrator gets the refusals; the others see the prefixes that the feed has. */
export function Protections({ answer }) {
  const all = answer?.protections ?? (store.fences?.protections ?? []).map((protection) => ({ protection }));
  return h(Panel, { title: "Protected prefixes", id: "protections" }, all.length === 0
    ? h(Empty, null, "None. Below a protected prefix, every write needs a token.")
    : h(Table, { label: "Protected prefixes", heads: [["Keys below"], ["Need a token of"]] },
      all.map(({ protection, lastRefused }) => h("tr", { key: protection.prefix },
        h("td", null, h("a", { class: "mono name", href: address("keys", { prefix: bytes(protection.prefix) }) },
          text(protection.prefix)),
        lastRefused && h("span", { class: "evidence" }, `Last refused ${ago(lastRefused.ageMillis)}: `,
          h(Client, lastRefused), ", for ", h("code", { class: "name" }, text(lastRefused.key)),
          ` ${REASONS[lastRefused.reason] ?? ""}`)),
        h("td", { class: "name" }, protection.fence ||
          `(lock key ${text(protection.lockKey)})`)))));
}
