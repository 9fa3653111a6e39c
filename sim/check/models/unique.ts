import { FAIL } from "../fast/way.ts";
import type { Operation } from "../history.ts";
import { who, type Words } from "../words.ts";
import { type Model, type Refutation, valueText } from "./model.ts";
import { plainModel } from "./plain.ts";
import { say } from "../sentence.ts";

const once = (isDone: boolean): boolean | undefined => (isDone ? undefined : true);

/** What may happen once: `generate` returns each id to one caller, and one `claim` of a key succeeds. */
export const unique: Model = {
  ...plainModel<boolean>({
    name: "unique",
    summary: "uniqueness: generate never returns an id twice, and only one claim per key succeeds",
    initial: false,
    changes: { generate: once, claim: once },
    looks: {},
    misfit: ({ f, output, known }) => (f === "generate" && known && output === null ? "generate must return an id" : undefined),
    fast: {
      name: "counting",
      judge(part) {
        const done = part.filter(({ outcome }) => outcome === "ok");
        return done.length > 1 ? FAIL : { verdict: "pass", order: () => done };
      },
    },
    refute,
  }),
  /** Without any of them the others are no less possible. */
  ties: () => ({ makes: () => [], needs: () => [] }),
  part: ({ f, key, output }) => (f === "generate" ? valueText(output) : key),
};

function refute(until: readonly Operation[], culprit: Operation, words: Words): Refutation {
  const first = until.find((other) => other !== culprit && other.outcome === "ok")!;
  const claimed = say`claim of ${culprit.key} by ${who(culprit)} succeeded ${words.ended(culprit)}, although ${who(first)}'s claim had succeeded ${words.ended(first)}`;
  return { detail: culprit.f === "claim" ? claimed : say`${words.did(culprit)}, although ${words.hadDone(first)}`, operations: [first, culprit] };
}
