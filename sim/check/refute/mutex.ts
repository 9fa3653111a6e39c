/** Why a lock cannot have been acquired, or released, where a sentence can say it. */
import type { Operation } from "../history.ts";
import type { Refutation } from "../models/model.ts";
import type { Words } from "../words.ts";
import { say } from "../sentence.ts";

/** Of one kind, and between any two of them the opposite is needed: from the beginning of the first to the end of the last there was too little of that. */
export function refuteMutex(until: readonly Operation[], culprit: Operation, words: Words): Refutation | undefined {
  const isAcquired = culprit.f === "acquire";
  const opposites = until.filter(({ f }) => f !== culprit.f).sort((a, b) => b.returned - a.returned);
  if (!isAcquired && opposites.length === 0) return { detail: say`${words.did(culprit)}, although the lock had never been acquired`, operations: [culprit] };
  const alike = until.filter(({ f, returned }) => f === culprit.f && returned <= culprit.returned).sort((a, b) => b.invoked - a.invoked);
  let between = 0;
  for (const [others, first] of alike.entries()) {
    while (between < opposites.length && opposites[between]!.returned > first.invoked) between++;
    if (others <= between) continue;
    const involved = alike.slice(0, others + 1).filter((one) => one !== culprit);
    const operations = [...opposites.slice(0, between), ...involved, culprit];
    const done = isAcquired ? "released" : "acquired";
    if (between === 0) return { detail: say`${words.did(culprit)}, although ${words.hadDone(involved[0]!)} and the lock was not ${done} in between`, operations };
    const times = between === 1 ? "once" : `${between} times`;
    return { detail: say`${words.did(culprit)}, after ${others} other ${culprit.f} operations since ${words.start(first)}, although the lock was ${done} only ${times} in between`, operations };
  }
  return undefined;
}
