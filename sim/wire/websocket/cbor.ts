/** Shows a CBOR map (RFC 8949) like JSON. Sync engines such as automerge-repo wrap their binary changes in one. */
import { countOf } from "../../text/units.ts";
import { printable } from "../bytes.ts";

const MAP = 5;
const MAX_DEPTH = 8;
const SIMPLE_VALUES: { readonly [info: number]: string } = { 20: "false", 21: "true", 22: "null", 23: "undefined" };

/** Undefined unless the bytes are exactly one map with definite lengths. */
export function cborText(bytes: string): string | undefined {
  let at = 0;
  const take = (count: number): string => {
    if (at + count > bytes.length) throw new RangeError("truncated");
    return bytes.slice(at, (at += count));
  };
  function item(depth: number): string {
    const head = take(1).charCodeAt(0);
    const info = head & 0x1f;
    if (info > 27 || depth > MAX_DEPTH) throw new RangeError("unsupported");
    const extra = Uint8Array.from(take(info < 24 ? 0 : 1 << (info - 24)), (byte) => byte.charCodeAt(0));
    const argument = info < 24 ? info : extra.reduce((sum, byte) => 256 * sum + byte, 0);
    const inner = (): string => item(depth + 1);
    const list = (next: () => string): string => Array.from({ length: Math.min(argument, bytes.length) }, next).join();
    const byMajorType = [
      () => String(argument),
      () => String(-1 - argument),
      () => `(${countOf(take(argument).length, "byte")})`,
      () => JSON.stringify(printable(take(argument))),
      () => `[${list(inner)}]`,
      () => `{${list(() => `${inner()}:${inner()}`)}}`,
      inner,
      () => (info === 27 ? String(new DataView(extra.buffer).getFloat64(0)) : (SIMPLE_VALUES[info] ?? "?")),
    ];
    return byMajorType[head >> 5]!();
  }
  try {
    const text = bytes.charCodeAt(0) >> 5 === MAP ? item(0) : undefined;
    return at === bytes.length ? text : undefined;
  } catch {
    return undefined;
  }
}
