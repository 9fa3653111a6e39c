/** The finder of each kind of fact in `explain/facts/kinds.ts`. */
import { inOrderOfImportance, type Fact, type FactKind } from "../../explain/facts/kinds.ts";
import * as cluster from "./cluster.ts";
import * as data from "./data.ts";
import * as service from "./service.ts";
import type { FactSources, Finder } from "./sources.ts";

const FINDERS: { readonly [Kind in FactKind]: Finder<Kind> } = { ...cluster, ...data, ...service };

/** The most important first. */
export function findFacts(sources: FactSources): Fact[] {
  const { verdict, remarks = [] } = sources.result;
  const all = Object.entries(FINDERS).flatMap(([kind, find]) => find(sources).map((one) => ({ kind, ...one }) as Fact));
  const others = all.filter(({ kind }) => kind !== "completed");
  const isCalm = others.length === 0 && verdict === "pass" && !remarks.some(({ severity }) => severity === "harm");
  return isCalm ? all : inOrderOfImportance(others);
}
