/** The finder of each kind of fact in `explain/facts/kinds.ts`. */
import { inOrderOfImportance, type Fact, type FactKind } from "../../explain/facts/kinds.ts";
import { hasOnlyHistory } from "./basis.ts";
import * as cluster from "./cluster.ts";
import * as data from "./data.ts";
import * as service from "./service.ts";
import type { FactSources, Finder } from "./sources.ts";

const FINDERS: { readonly [Kind in FactKind]: Finder<Kind> } = { ...cluster, ...data, ...service };

/** The kinds that need no replica's state, no protocol's declaration and no rerun. */
const KINDS_OF_HISTORY: readonly FactKind[] = [
  "lost",
  "stale",
  "outage",
  "unfinished",
  "failed",
  "refused",
  "slow",
  "slower",
  "saturated",
  "completed",
];

/** The facts of a run's report, the most important first. `completed` is included only if nothing went wrong. */
export function findFacts(sources: FactSources): Fact[] {
  const { verdict, remarks = [] } = sources.result;
  const kinds = hasOnlyHistory(sources.run.scenario) ? KINDS_OF_HISTORY : (Object.keys(FINDERS) as FactKind[]);
  const facts = kinds.flatMap((kind) => FINDERS[kind](sources).map((figures) => ({ kind, ...figures }) as Fact));
  const others = facts.filter(({ kind }) => kind !== "completed");
  // That no fault took effect qualifies a pass, but harms no operation.
  const hasHarm = remarks.some(({ severity, subject }) => severity === "harm" && subject !== "faults");
  const isUneventful = others.length === 0 && verdict === "pass" && !hasHarm;
  return isUneventful ? facts : inOrderOfImportance(others);
}
