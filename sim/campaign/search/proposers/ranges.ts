/** Proposes the runs of each range that has saved enough steps for one. */
import { turnOfRange } from "../budget/ranges.ts";
import type { Effort, Proposer } from "../proposer.ts";
import { RANGES } from "../ranges/table.ts";

export const ranges: Proposer = {
  *propose({ seed, ownRun }) {
    const efforts: Effort[] = [];
    for (const range of RANGES) {
      const number = turnOfRange(range, seed.job);
      if (number === undefined || !range.applies(seed)) continue;

      const ofRange = yield* range.propose({ seed, ownRun, number });
      efforts.push(...(ofRange ?? []));
    }
    return efforts;
  },

  omissions(hunt, tried) {
    const untried = RANGES.filter((range) => !tried.includes(range.name) && range.applies(hunt));
    return untried.flatMap(({ title }) => (title === undefined ? [] : { title }));
  },
};
