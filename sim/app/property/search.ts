/** The runs of `assertProperty`. They stay in the test's process, because its invariants cannot be sent to workers. */
import { countOf } from "../../explain/index.ts";
import { withTimeLimit } from "../../platform/machine.ts";
import type { AnyProtocol, Invariant } from "../../protocol.ts";
import { restoreMachine } from "../../platform/guard.ts";
import { unrepeatable } from "../../run/repeatable.ts";
import { review, Run } from "../../run/run.ts";
import { textOfObject } from "../../scenario/object.ts";
import type { RunResult } from "../../scenario/outcome/result.ts";
import { parseScenario } from "../../scenario/parse.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Recipes } from "../../campaign/arbitraries/recipes.ts";
import { failuresOf } from "../../campaign/hunt/failures.ts";
import type { Failure } from "../../campaign/jobs/job.ts";
import type { Registry } from "../../campaign/jobs/run-job.ts";
import type { ScenarioData } from "../../campaign/shrink/data.ts";
import { DEFAULT_BUDGET } from "../../campaign/swarm/plan.ts";
import { MAX_UNKNOWN_SHARE } from "../../campaign/tally/hunt.ts";
import { PropertyTally } from "../../campaign/property/printed-warnings.ts";

export interface Property {
  readonly protocol: AnyProtocol;
  readonly isBundled: boolean;
  readonly invariants: readonly Invariant[] | undefined;
  /** The protocol by its name, with the invariants attached. */
  readonly registry: Registry;
  readonly recipes: Recipes;
  readonly out: string;
  /** A scenario's text for the command line, where its protocol's name may mean another protocol. */
  fileText(data: ScenarioData): string;
}

export interface Found {
  readonly scenario: Scenario;
  readonly failure: Failure;
  readonly seed: number;
}

interface Searched {
  readonly found?: Found;
  /** Why it means nothing that no run failed. */
  readonly gaps: readonly string[];
  readonly warnings: readonly string[];
}

export const MAX_STEPS = 20_000_000;
const SLICE = 2_000;
const SLICE_LIMIT_MS = 60_000;
/** Only full runs have a digest, which shows whether a user's protocol is deterministic. */
const FULL_RUNS = 10;

/** A test runner's timeout cannot interrupt synchronous code. */
export const timeLimit =
  (limitMs: number) =>
  <Result>(part: () => Result): Result =>
    withTimeLimit(limitMs, part, () => {
      restoreMachine();
      throw new Error(`a handler or an invariant did not return within ${limitMs / 1000}s. Look for an endless loop.`);
    });

export function search(property: Property, firstSeed: number, runs: number): Searched {
  const evidence = new PropertyTally();
  const warnings: string[] = [];
  const undecided: string[] = [];
  for (let seed = firstSeed; seed < firstSeed + runs; seed += 1) {
    const scenario = scenarioOf(property, seed);
    const isFull = !property.isBundled && seed < firstSeed + FULL_RUNS;
    const { result, isOver } = runOnce(scenario, !isFull);
    const warning = isFull && isOver ? unrepeatable(scenario, property.protocol, result.digest) : undefined;
    if (warning !== undefined) warnings.push(warning);
    const failures = isOver || result.violations.length > 0 ? failuresOf(result, scenario.protocol) : [];
    const failure = failures.find((one) => property.invariants?.some(({ name }) => name === one.name)) ?? failures[0];
    if (failure !== undefined) return { found: { scenario, failure, seed }, gaps: [], warnings };
    evidence.add(result);
    if (!isOver || result.verdict !== "pass")
      undecided.push(`seed ${seed}: ${isOver ? whyUnknown(result) : "it did not end"}`);
  }
  const unknown = `${undecided.length} of ${countOf(runs, "run")} had no verdict (${undecided[0]})`;
  const { gaps } = evidence;
  if (undecided.length > 0) (undecided.length > MAX_UNKNOWN_SHARE * runs ? gaps : warnings).push(unknown);
  return { gaps, warnings: [...warnings, ...evidence.remarks.map(({ text }) => text)] };
}

function scenarioOf({ protocol, invariants, recipes, registry }: Property, seed: number): Scenario {
  const { text } = textOfObject({ ...recipes.first(seed).data, protocol, ...(invariants && { invariants }) });
  return parseScenario(text, { file: "scenario", protocols: (name) => registry[name], protocolNames: [protocol.name] });
}

function runOnce(scenario: Scenario, lean: boolean): { readonly result: RunResult; readonly isOver: boolean } {
  const guard = timeLimit(SLICE_LIMIT_MS);
  const options = { lean, history: false, budget: DEFAULT_BUDGET, poolsEvidence: true, isGenerated: true };
  const run = guard(() => new Run(scenario, options));
  let isOver = false;
  for (let steps = 0; !isOver && steps < MAX_STEPS; steps += SLICE) isOver = !guard(() => run.advance(SLICE));
  return { result: review(run).result, isOver };
}

const whyUnknown = ({ expectations, unfinished }: RunResult): string =>
  expectations.find(({ verdict }) => verdict === "unknown")?.detail ?? unfinished ?? "nothing was checked";
