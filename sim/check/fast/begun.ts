/** Fast ways for objects that had something in them when the history began: it is put in before all else happens, and left out of the order. */
import type { Operation } from "../history.ts";
import type { FastOutcome, FastWay } from "./way.ts";

/** An operation's name and input, without its client. */
export interface Put {
  readonly f: string;
  readonly input: unknown;
}

/** Operations that had ended before the history began: one after the other, or all at the same time. */
export function before(puts: readonly Put[], key: string, isInOrder: boolean): Operation[] {
  const first = -2 * puts.length;
  return puts.map(({ f, input }, at): Operation => {
    const [invoked, returned] = isInOrder
      ? [first + 2 * at, first + 2 * at + 1]
      : [first + at, first + puts.length + at];
    return {
      index: -1,
      process: -1,
      client: "",
      f,
      key,
      input,
      output: null,
      outcome: "ok",
      invoked,
      returned,
      invokedAt: 0,
      returnedAt: 0,
      invokeEvent: -1,
      returnEvent: -1,
    };
  });
}

/** `putsOf`: what led to what was there. */
export function fastFrom(fast: FastWay, putsOf: (part: readonly Operation[]) => readonly Put[]): FastWay {
  const judge = (part: readonly Operation[]): FastOutcome => {
    const puts = before(putsOf(part), part[0]?.key ?? "", true);
    if (puts.length === 0) return fast.judge(part);
    const outcome = fast.judge([...puts, ...part]);
    const first = new Set(puts);
    return outcome.verdict === "pass"
      ? { verdict: "pass", order: () => outcome.order().filter((operation) => !first.has(operation)) }
      : outcome;
  };
  return { name: fast.name, judge };
}
