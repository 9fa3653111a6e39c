/**
 * Skips the code around a history that was copied out of a program: `[…]`, `(def h (h/history […]))`,
 * `{"history": […]}` or `const h = […];`.
 *
 * The `head` is the start of the file's text. Its "opening" is everything before the first operation. In EDN, Clojure's
 * data format, an operation is a map such as `{:type :invoke}`, and `#_` comments out the next form.
 */
import { readNext } from "./edn.ts";
import { Mistake } from "./mistake.ts";

export interface Opening {
  /** The offset after the last opening bracket. `first` is the offset of the first operation, if there is one. */
  readonly at: number;
  readonly first: number | undefined;
  /** The closing brackets that are expected, the innermost first. */
  readonly closers: string;
  /** Whether there is more than brackets before the operations, so that more may follow them too. */
  readonly isWrapped: boolean;
}

const CLOSERS: { readonly [opener: string]: string } = { "(": ")", "[": "]", "{": "}" };
/** EDN's white space, which includes commas and `;` comments. */
const BLANK = /(?:[\s,]|;[^\n]*)*/y;
/** The start of a tagged map, such as `#jepsen.history.Op{`. */
const TAG = /#[\w./-]+\s*\{/y;
const TOKEN = /[^\s,;"()[\]{}]+/y;
const STRING = /"[^"\\]*(?:\\[^][^"\\]*)*"/y;

/** The offset after a match that starts at `at`, or -1. */
const matchAt = (pattern: RegExp, text: string, at: number): number => {
  pattern.lastIndex = at;
  return pattern.test(text) ? pattern.lastIndex : -1;
};

/** The opening of an EDN history, or undefined if the text starts with neither an operation nor a list of them. */
export function ednOpening(head: string): Opening | undefined {
  let at = 0;
  // The offset after the last opening bracket so far.
  let inside = 0;
  let closers = "";
  let isWrapped = false;
  for (;;) {
    at = matchAt(BLANK, head, at);
    const next = head[at] ?? "";
    if (next === "" && closers === "") return undefined;

    const isDiscarded = head.startsWith("#_", at);
    const isOperation = next === "{" || (!isDiscarded && matchAt(TAG, head, at) !== -1);
    // The opening ends at the first operation, at the end of the text, or where an empty list closes.
    if (isOperation || next === "" || next === closers[0]) {
      return { at: inside, first: isOperation ? at : undefined, closers, isWrapped };
    }
    if (next === "(" || next === "[") {
      closers = CLOSERS[next]! + closers;
      at += 1;
      inside = at;
      continue;
    }

    // Skip a discarded form, or a token or string of the surrounding code.
    if (!isDiscarded && closers === "") return undefined;
    const end = isDiscarded ? afterDiscarded(head, at) : Math.max(matchAt(TOKEN, head, at), matchAt(STRING, head, at));
    if (end === -1) return undefined;
    isWrapped ||= !isDiscarded;
    at = end;
  }
}

/** The offset after the form that the `#_` at `at` discards, or -1 if that form is malformed. */
function afterDiscarded(head: string, at: number): number {
  try {
    return readNext(head, at + 2).end;
  } catch (error) {
    if (error instanceof Mistake) return -1;
    throw error;
  }
}

/** The start of a list, which may be assigned, exported or returned: `const h = [`. */
const ASSIGNED = /\s*(?:(?:const|let|var|export default|return)\s+)?(?:[\w.$]+\s*=\s*)?\[/y;
/** An object's next member, with its name. Its value is a scalar, or the `[` that starts a list of objects. */
const MEMBER = /\s*[{,]\s*"([^"\\]*)"\s*:\s*(?:(\[)(?=\s*\{)|"[^"\\]*"|[-\w.+]+)/y;
/** The fields of an event. An object with one of these is an event, not a wrapper around a history. */
const EVENT_FIELDS: readonly string[] = ["process", "type", "f", "value", "key", "client", "time", "index", "error"];

/** The opening of a JSON history, or undefined if the text has no list of objects. */
export function jsonOpening(head: string): Opening | undefined {
  const list = matchAt(ASSIGNED, head, 0);
  if (list !== -1) {
    return { at: list, first: firstIn(head, list), closers: "]", isWrapped: head.slice(0, list).trim() !== "[" };
  }

  // Otherwise look for the first member of an object that is a list of objects.
  for (let at = 0; ; at = MEMBER.lastIndex) {
    MEMBER.lastIndex = at;
    const [, name, isList] = MEMBER.exec(head) ?? [];
    if (name === undefined || EVENT_FIELDS.includes(name)) return undefined;
    if (isList !== undefined) {
      return { at: MEMBER.lastIndex, first: firstIn(head, MEMBER.lastIndex), closers: "]}", isWrapped: true };
    }
  }
}

/** The offset of the `{` that follows `at` after white space, if there is one. */
function firstIn(head: string, at: number): number | undefined {
  const begin = at + head.slice(at).search(/\S|$/);
  return head[begin] === "{" ? begin : undefined;
}
