// Reads keys from the cluster, now or as of a moment. Keys are bytes.

import { bytes, parameter } from "./format.js";
import { login } from "./login.js";

const LONGEST_KEY = 4096;

export async function ask(what, parameters) {
  const response = await fetch(`api/${what}?${new URLSearchParams(parameters)}`,
    { headers: login() });
  if (!response.ok) throw new Error(await response.text());
  const answer = await response.json();
  if (answer.error) throw new Error(answer.error);
  return answer;
}

/** A revision, a time of today, or a date with a time; nothing for now. */
export function moment(given) {
  const trimmed = given.trim();
  if (trimmed === "") return {};
  if (/^\d{1,18}$/.test(trimmed)) return { revision: trimmed };
  const at = /^\d{1,2}:\d\d(:\d\d)?$/.test(trimmed)
    ? new Date(`${new Date().toDateString()} ${trimmed}`)
    : new Date(/^\d{4}-\d\d-\d\d/.test(trimmed) ? trimmed : NaN);
  if (Number.isNaN(at.getTime())) {
    throw new Error(`'${trimmed}' is neither a revision nor a time such as 14:30:05 or 2026-03-01 14:30`);
  }
  return { millis: at.getTime() };
}

export const startsWith = (key, prefix) => prefix.every((byte, i) => byte === key[i]);

/** The first key that does not begin with this prefix; null if there is none. */
function afterPrefix(prefix) {
  const raw = [...prefix];
  while (raw.at(-1) === 255) raw.pop();
  if (raw.length === 0) return null;
  raw[raw.length - 1]++;
  return Uint8Array.from(raw);
}

/** The lowest key that can follow this one. */
export const after = (key) => (key.length < LONGEST_KEY ? Uint8Array.of(...key, 0) : afterPrefix(key));

/** What both ends begin with is sent once: two long keys would not fit into a request. */
function range(from, to, more) {
  let common = 0;
  while (common < to.length && from[common] === to[common]) common++;
  return ask("range", {
    common: parameter(to.slice(0, common)), from: parameter(from.slice(common)),
    to: parameter(to.slice(common)), ...more,
  });
}

/** A page of the keys with this prefix, from a key on. A zero byte is the end of all keys. */
export const pageFrom = async (prefix, from, asOf) =>
  range(from, afterPrefix(prefix) ?? Uint8Array.of(0), moment(asOf));

/** Where the page before this key begins; null if that is the first page. */
export async function startBefore(prefix, from, asOf) {
  const { kvs, more } = await range(prefix, from, { descending: true, ...moment(asOf) });
  return more ? bytes(kvs.at(-1).key) : null;
}

/** The version of a key at a moment; undefined if it had none. */
export const version = async (key, at) => (await ask("get", { key: parameter(key), ...at })).kv;

/** What a prefix holds, and how it grew in so many seconds. */
export const prefixes = (prefix, seconds, recount) =>
  ask("prefixes", { prefix: parameter(prefix), seconds, ...(recount && { recount }) });

/** A page of what happened to a key up to a moment. */
export const changes = (key, at) => ask("history", { key: parameter(key), ...at });
