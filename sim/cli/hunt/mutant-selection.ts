/** Which mutants `--mutant all`, `--mutant own` and `--mutant a,b` mean. */
import { protocols } from "../../../protocols/index.ts";
import type { Mutant } from "../../protocol.ts";
import { didYouMean } from "../../scenario/reading/diagnostics.ts";
import { UsageError } from "../exit.ts";
import { mutantsOf, type NamedMutant } from "../../app/hunt/mutants.ts";
import type { PlannedHunt } from "../../app/hunt/plan.ts";

/** A module that extends a bundled protocol inherits its mutants, possibly as copies. */
function isInherited([name, { summary }]: NamedMutant, { scenario }: PlannedHunt): boolean {
  if (Object.hasOwn(protocols, scenario.protocolName)) return false;
  return Object.values(protocols).some(({ mutants }) => (mutants?.[name] as Mutant | undefined)?.summary === summary);
}

/** A name may start with its protocol's name, and may name a mutant of a part. */
function named(names: readonly string[], { scenario: { protocolName }, registry }: PlannedHunt): NamedMutant[] {
  const declared = Object.entries<Mutant>(registry[protocolName]?.mutants ?? {});
  const found = names.flatMap((name) =>
    declared.filter(([bare]) => name === bare || name === `${protocolName}/${bare}`),
  );
  return [...new Set(found)];
}

function listed(selection: string, plans: readonly PlannedHunt[]): NamedMutant[][] {
  const names = selection
    .split(",")
    .map((name) => name.trim())
    .filter((name) => name !== "");
  const unknown =
    names.length === 0 ? selection : names.find((name) => plans.every((plan) => named([name], plan).length === 0));
  if (unknown === undefined) return plans.map((plan) => named(names, plan));
  const known = plans.flatMap((plan) =>
    mutantsOf(plan).flatMap(([bare]) => [bare, `${plan.scenario.protocolName}/${bare}`]),
  );
  throw new UsageError(
    `--mutant: there is no mutant '${unknown}'${didYouMean(unknown, known)}`,
    "`splitbrain describe PROTOCOL mutants` lists a protocol's mutants.",
  );
}

/** The mutants to hunt in each plan. Throws a UsageError if there are none, or if a name is unknown. */
export function selectMutants(selection: string, plans: readonly PlannedHunt[]): NamedMutant[][] {
  if (selection !== "all" && selection !== "own") return listed(selection, plans);
  const selected = plans.map((plan) =>
    mutantsOf(plan).filter((mutant) => selection === "all" || !isInherited(mutant, plan)),
  );
  if (selected.some((mutants) => mutants.length > 0)) return selected;
  const what = selection === "own" ? "mutants of its own" : "mutants";
  throw new UsageError(
    `${plans[0]?.scenario.protocolName} has no ${what}`,
    "A protocol declares its injected bugs under `mutants`. `splitbrain mutate` generates mutants from its source.",
  );
}
