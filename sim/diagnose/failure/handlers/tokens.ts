/**
 * The tokens of a value are the texts and numbers in it: `{ key: "k1", value: 7 }` has `k1` and `7`. They show which
 * entries of a large state a call is about.
 */
import { Log, SortedMap } from "../../../protocol.ts";
import { outputsOf, type Call } from "./calls.ts";

const MAX_DEPTH = 4;
const MAX_TOKENS = 60;

/** The keys and values that a call received or sent. */
export function tokensOf(call: Call): Set<string> {
  const values = [call.input, ...outputsOf(call).map(({ args }) => args)];
  // Each value has its own limit on tokens.
  return new Set(values.flatMap((value) => [...addTokens(value, new Set())]));
}

/** Adds to `tokens`, up to a limit, and returns it. Of a log, only the last entry counts. */
export function addTokens(value: unknown, tokens: Set<string>, depth = 0): Set<string> {
  if (typeof value === "string" || typeof value === "number") return tokens.add(String(value));
  if (typeof value !== "object" || value === null) return tokens;
  if (depth > MAX_DEPTH || tokens.size > MAX_TOKENS) return tokens;
  if (value instanceof Log) return addTokens(value.last(), tokens, depth + 1);
  if (value instanceof SortedMap) return tokens;

  for (const [key, inner] of Object.entries(value)) {
    // A record's key with a digit is taken for data, such as `k1`.
    if (!Array.isArray(value) && /\d/.test(key)) tokens.add(key);
    addTokens(inner, tokens, depth + 1);
  }
  return tokens;
}
