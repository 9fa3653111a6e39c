/** Remedies that come in degrees: 2, 4 or 8 times a capacity, a timeout or the attempts. */
import type { Scenario } from "../../scenario/scenario.ts";
import type { Candidate } from "./confirm.ts";
import { tryRemedy, type Trials } from "./trial.ts";

export interface Change {
  /** As in “without the fault …”, “with preVote: true”. */
  readonly what: string;
  readonly scenario: Scenario;
  readonly removesFault?: true;
  readonly cost?: string;
  /** How to make the change safely. */
  readonly advice?: string;
}

export interface Scaling {
  /** Undefined if the scenario is not valid with this factor. */
  by(factor: number): Change | undefined | Promise<Change | undefined>;
  /** It is tried only if none of these has helped alone. */
  readonly combines?: readonly Scaling[];
}

/** The largest first: if that does not prevent the failure, the smaller ones are not tried. */
const FACTORS = [8, 4, 2];

/** For each scaling, the smallest factor that prevents the failure, or else the largest that is valid. */
export async function scaledCandidates(
  scalings: readonly Scaling[],
  trials: Trials,
  runs: number,
): Promise<{ readonly candidates: Candidate[]; readonly runs: number } | "interrupted"> {
  const candidates: Candidate[] = [];
  const helpful = new Set<Scaling>();
  let used = 0;
  for (const scaling of scalings) {
    if (scaling.combines?.some((single) => helpful.has(single))) continue;
    let best: Candidate | undefined;
    for (const factor of FACTORS) {
      const change = used < runs ? await scaling.by(factor) : undefined;
      if (change === undefined) continue;
      used += 1;
      const remains = await tryRemedy(change, trials);
      if (remains === "interrupted") return remains;
      if (best === undefined || remains.outcome === "gone") best = { ...change, remains };
      if (remains.outcome !== "gone") break;
      helpful.add(scaling);
    }
    if (best !== undefined) candidates.push(best);
  }
  return { candidates, runs: used };
}
