// What the page shows is in its address, such as #keys?prefix=jobs/&key=jobs/7. Values are bytes,
// percent-encoded, so that every key has an address.

const encoder = new TextEncoder();
const PLAIN = /[\w./:~-]/;

export const page = () => location.hash.slice(1).split("?")[0];

/** The bytes of a parameter; none if it is missing. */
export function givenBytes(name) {
  const query = location.hash.split("?").slice(1).join("?");
  const found = query.split("&").find((each) => each.startsWith(`${name}=`)) ?? "";
  const parts = found.slice(name.length + 1).match(/%[0-9a-f]{2}|[^]/giu) ?? [];
  return Uint8Array.from(parts.flatMap((part) =>
    (part.length === 3 ? [parseInt(part.slice(1), 16)] : [...encoder.encode(part)])));
}

export const given = (name) => new TextDecoder("utf-8", { ignoreBOM: true }).decode(givenBytes(name));

/** The address of a page with parameters, each text or bytes; empty ones are left out. */
export function address(to, parameters = {}) {
  const query = Object.entries(parameters)
    .filter(([, value]) => value?.length > 0)
    .map(([name, value]) => `${name}=${escaped(value)}`);
  return query.length > 0 ? `#${to}?${query.join("&")}` : `#${to}`;
}

function escaped(value) {
  return Array.from(typeof value === "string" ? encoder.encode(value) : value, (byte) => {
    const character = String.fromCharCode(byte);
    return PLAIN.test(character) ? character : `%${byte.toString(16).toUpperCase().padStart(2, "0")}`;
  }).join("");
}
