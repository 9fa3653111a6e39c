/** A failure's sentence for a list of steps, where each operation already has its time. */
import type { Operation } from "./history.ts";
import { withRoundedTimes } from "./rounded-times.ts";
import type { Brief } from "./verdict.ts";
import { Words } from "./words.ts";

/** `detail` must still have its exact times. The last of `involved` is the one that cannot be explained. */
export function briefOf(detail: string, involved: readonly Operation[]): Brief {
  const [words, culprit] = [new Words(involved), involved.at(-1)];
  const untimed = (text: string): string =>
    withRoundedTimes(involved.reduce((rest, one) => rest.replaceAll(` ${words.ended(one)}`, ""), text));
  const read = culprit?.f === "read" ? words.did(culprit) : undefined;
  if (read === undefined || !detail.startsWith(read)) return { rest: untimed(detail) };
  return { read: untimed(read), rest: untimed(detail.slice(read.length)) };
}
