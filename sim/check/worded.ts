/** From a checker's sentence to the texts of its verdict. */
import type { Operation } from "./history.ts";
import { say, type Text } from "./sentence.ts";
import type { Brief, Verdict } from "./verdict.ts";

export const worded = (sentence: Text): Pick<Verdict, "detail" | "sentence"> => ({
  detail: String(sentence),
  sentence,
});

/** For a checker that extends another's sentence. A `detail` that was replaced since has no typed form. */
export const sentenceOf = ({ detail, sentence }: Verdict): Text =>
  sentence !== undefined && String(sentence) === detail ? sentence : detail;

/** For a list of steps, where each operation already has its time. The last of `involved` cannot be explained. */
export function briefOf(text: Text, involved: readonly Operation[]): Brief {
  const sentence = say`${text}`;
  const positions = involved.map(({ index }) => index);
  const culprit = involved.at(-1);
  const split = culprit?.f === "read" ? sentence.splitAfterResult(culprit.index) : undefined;
  if (split === undefined) return { rest: sentence.withoutReturns(positions) };
  return { read: split[0].withoutReturns(positions), rest: split[1].withoutReturns(positions) };
}
