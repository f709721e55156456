// Numbers, times and bytes as people read them. Numbers of 64 bits arrive as text.

const WHOLE = new Intl.NumberFormat("en-US", { maximumFractionDigits: 0 });
const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** For amounts. A token or a revision stays as it is, because people search for it and copy it. */
export const count = (value) => WHOLE.format(Number(value));

export function rate(perSecond) {
  if (perSecond === null) return "–";
  return perSecond > 0 && perSecond < 10 ? perSecond.toFixed(1) : count(perSecond);
}

/** A duration, with three digits that matter. */
export function duration(seconds) {
  if (seconds === null || seconds === undefined || Number.isNaN(seconds)) return "–";
  if (seconds < 1e-3) return `${Math.round(seconds * 1e6)} µs`;
  if (seconds < 1) return `${digits(seconds * 1e3)} ms`;
  if (seconds < 120) return `${digits(seconds)} s`;
  if (seconds < 7200) return `${Math.round(seconds / 60)} min`;
  if (seconds < 172800) return `${Math.round(seconds / 3600)} h`;
  return `${Math.round(seconds / 86400)} days`;
}

const digits = (value) => (value < 10 ? value.toFixed(1).replace(/\.0$/, "") : count(value));

export const ago = (millis) => `${duration(Math.max(1, Math.round(millis / 1000)))} ago`;

export function size(ofBytes) {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, ofBytes)) / 10));
  return `${digits(ofBytes / 1024 ** power)} ${units[power]}`;
}

/** The id of a lease as etcdctl prints it. */
export function hexadecimal(lease) {
  const id = BigInt(lease);
  return id < 0n ? `-${(-id).toString(16).padStart(15, "0")}` : id.toString(16).padStart(16, "0");
}

export function clock(millis, withMillis = false) {
  const date = new Date(Number(millis));
  const text = date.toLocaleTimeString("en-GB");
  return withMillis ? `${text}.${String(date.getMilliseconds()).padStart(3, "0")}` : text;
}

/** The time of day, with the date unless that is today. */
export function when(millis) {
  const date = new Date(Number(millis));
  return date.toDateString() === new Date().toDateString()
    ? clock(millis)
    : `${date.toLocaleDateString("sv-SE")} ${clock(millis)}`;
}

/** The milliseconds in a hybrid logical timestamp. */
export const hlcMillis = (hlc) => Math.floor(Number(hlc) / 65536);

export function bytes(base64) {
  return Uint8Array.from(atob(base64 || ""), (character) => character.charCodeAt(0));
}

export const text = (base64) => readable(bytes(base64));

/** Bytes as text, if they are; otherwise in hexadecimal. */
export function readable(raw) {
  try {
    const found = decoder.decode(raw);
    if (!/[\u0000-\u0008\u000b-\u001f\u007f]/.test(found)) return found;
  } catch {
    // Not UTF-8.
  }
  return "0x" + Array.from(raw, (byte) => byte.toString(16).padStart(2, "0")).join("");
}

/** A range of keys: one key, those with a prefix, or its begin and its end. */
export function range(key, end) {
  const from = bytes(key);
  const to = bytes(end);
  const last = to.length - 1;
  if (last === 0 && to[0] === 0) {
    return from.every((byte) => byte === 0) ? "all keys" : `${text(key)} and all further keys`;
  }
  if (last === from.length && to[last] === 0 && from.every((byte, i) => byte === to[i])) {
    return text(key);
  }
  const isPrefix = from.every((byte, i) =>
    byte === (i < last ? to[i] : i === last ? to[last] - 1 : 255));
  return isPrefix && last < from.length ? `${text(key)}*` : `${text(key)} up to ${text(end)}`;
}

/** For a parameter of a request. */
export function parameter(raw) {
  return btoa(String.fromCharCode(...raw)).replaceAll("+", "-").replaceAll("/", "_");
}
