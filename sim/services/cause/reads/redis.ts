/**
 * Compares a Redis read with the writes that may have produced its result. It covers the reads that return one value or
 * one element: GET, HGET, the tests for existence, and the pops. `SET k 5` is the `same` for a `GET k` that returned 5,
 * `SET k 6` is an `other` value, and the effect of `APPEND k 0` is `unknown`.
 */
import { overlaps, writesOf, type Access, type Exchange } from "../../../explain/data/exchange.ts";
import type { Fit, ReadMatcher } from "./fit.ts";

const nameOf = ({ shape }: Exchange): string => shape.split(" ", 1)[0] as string;

/** The value of `name` in a list of alternating names and values. The last one wins. */
function pairedWith(words: readonly string[], name: string | undefined): string | undefined {
  const index = words.findLastIndex((word, position) => position % 2 === 0 && word === name);
  return index < 0 ? undefined : words[index + 1];
}

/**
 * What a write leaves in the key or member that was read: `{ value }`, with null if the write removes it. Returns
 * "unrelated" if the write does not change it, and "unknown" if its effect cannot be derived from the command. `words`
 * are the command's arguments, from the key on.
 */
function storedBy(write: Exchange, { name: key, where: { member } }: Access): { value: string | null } | Fit {
  const { values: words, reply } = write;
  const name = nameOf(write);
  const known = (value: string | null | undefined) => (value === undefined ? "unrelated" : { value });

  if (/^(P?EXPIRE(AT)?|PERSIST)$/.test(name)) return "unrelated";
  if (/^(DEL|UNLINK|GETDEL)$/.test(name)) return { value: null };
  if (/^(SET(NX)?|GETSET|MSET)$/.test(name)) return known(name === "MSET" ? pairedWith(words, key) : words[1]);
  if (/^P?SETEX$/.test(name)) return known(words[2]);
  if (/^H?(INCR|DECR)/.test(name) && reply?.type === "value") return { value: reply.value };

  if (member === undefined) return "unknown";
  if (/^HM?SET(NX)?$/.test(name)) return known(pairedWith(words.slice(1), member));
  if (!/^(SADD|SREM|HDEL)$/.test(name)) return "unknown";
  return words.includes(member, 1) ? { value: name === "SADD" ? member : null } : "unrelated";
}

/** For a pop that returned `popped`. A write is the `same` if it pushed that element to the same key. */
function popMatcher(popped: string, { accesses }: Exchange): ReadMatcher {
  const fitOf = (write: Exchange): Fit => {
    const [key, ...elements] = write.values;
    // Depending on the command, the reply is the element, a list of it, or the key and the element.
    const isPopped = (element: string): boolean => [element, `[${element}]`, `[${key}, ${element}]`].includes(popped);
    const isPush = /^([LR]PUSHX?|SADD)$/.test(nameOf(write)) && accesses.some(({ name }) => name === key);
    return isPush && elements.some(isPopped) ? "same" : "unrelated";
  };
  return { fitOf, isCollection: true };
}

export function redisMatcher(read: Exchange): ReadMatcher | undefined {
  const { reply, accesses } = read;
  const [access, second] = accesses;
  const name = nameOf(read);
  if (reply?.type !== "value" || access === undefined) return undefined;

  if (/^(B?[LR]POP|SPOP|B?RPOPLPUSH|B?LMOVE)$/.test(name)) {
    return reply.value === null ? undefined : popMatcher(reply.value, read);
  }

  const isExistenceTest = /^(H?EXISTS|SISMEMBER)$/.test(name);
  if (second !== undefined || !(isExistenceTest || /^(H?GET|GETDEL)$/.test(name))) return undefined;

  const fitOf = (write: Exchange): Fit => {
    if (!writesOf(write).some((written) => overlaps(written, access))) return "unrelated";
    const stored = storedBy(write, access);
    if (typeof stored === "string") return stored;

    let expected = stored.value;
    if (isExistenceTest) expected = stored.value === null ? "0" : "1";
    return expected === reply.value ? "same" : "other";
  };
  return { fitOf };
}
