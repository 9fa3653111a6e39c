/**
 * Accounts for every guarantee and invariant that a protocol declares: either a run evaluated it in full, or the run
 * has a gap. A gap is the check's name with a reason, such as `{ name: "linearizable", reason: "options" }` if the
 * protocol does not guarantee it with the run's options. If only a part of the check is missing, the gap's `hook` names
 * that part: an invariant's hook, or in words the data that was not compared.
 *
 * `explain/remarks/checks.ts` words the reasons. Each has an effect (`gap-effects.ts`): the check was "dropped", its
 * deadline was "extended", or the gap is only a "note".
 */
import { implies } from "../../check/index.ts";
import type { CheckGap } from "../../explain/remarks/checks.ts";
import { withRemarks } from "../../explain/remarks/fields.ts";
import { remark } from "../../explain/remarks/remark.ts";
import { NS_PER_MS } from "../../kernel/time.ts";
import { expectationsOf } from "../../run/lean.ts";
import { observeReplicas } from "../../observe/replicas/replicas.ts";
import type { Run, RunOutcome } from "../../run/run.ts";
import { isLevel } from "../../scenario/format/index.ts";
import type { RunResult } from "../../result/result.ts";
import { promisesIn, usualPromises, isOwnProtocol } from "../../scenario/contract/guarantees.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { expectationName } from "../audit/audit.ts";
import type { Outcome } from "../jobs/job.ts";
import { isCutOff } from "../jobs/verdict.ts";
import { huntingOf } from "../subject.ts";
import type { Fields } from "../swarm/data.ts";
import type { PlannedScenario } from "../swarm/plan.ts";
import { withinMs } from "../swarm/timeline.ts";
import { effectOf } from "./gap-effects.ts";
import { slowOptionGaps } from "./generated.ts";
import { gapsOfInvariants } from "./invariant-gaps.ts";
import { misplacedGaps, namesIn, otherOptionGaps, partGaps, promisedNames, type IsEvaluated } from "./unapplied.ts";
import { skipReason } from "./written.ts";

/**
 * What the run evaluated decides which checks are missing. The plan only supplies their reasons, which are in the
 * generated scenario and in `dropped`.
 */
export function gapsOfRun(run: Run, outcome: RunOutcome, dropped: readonly CheckGap[] = []): CheckGap[] {
  const scenario: PlannedScenario = run.scenario;
  const { protocol, generated } = scenario;
  const declaresOwnChecks = huntingOf(protocol).isAccounted; // False for services.
  if (!declaresOwnChecks) return [];

  const { result } = outcome;
  const isEvaluated = evaluatedIn(outcome);
  const options = optionsOf(scenario);
  const promised = promisesIn(scenario);
  // `promisesWith` may withdraw one of the plain `promises` even under the default options.
  const promisedByDefault = [...promisedNames(protocol, {}, scenario.world.nodes), ...namesIn(usualPromises(protocol))];
  const plannedGaps = [...(generated?.gaps ?? []), ...dropped];

  // Every reason why a check could be missing, from the most specific. The first for each check counts.
  const candidates = [
    // The search left it out.
    ...plannedGaps.filter(isDropped),
    // The scenario cannot test it.
    ...skippedGaps(run, result).filter(({ name, reason }) => name in promised || reason === "oneReplica"),
    // It is guaranteed, and the scenario's `expect` does not list it.
    ...namesIn(promised).map((name): CheckGap => ({ name, reason: "expect" })),
    // It is guaranteed with these options, and not with the scenario's features.
    ...promisedNames(protocol, options, scenario.world.nodes).map((name): CheckGap => ({ name, reason: "withdrawn" })),
    // It is guaranteed with the default options, and not with these.
    ...promisedByDefault.map((name): CheckGap => ({ name, reason: "options" })),
    // The module declares it under a wrong name, such as `guarantees` for `promises`.
    ...misplacedGaps(protocol),
    // It is guaranteed only with another value of an option.
    ...otherOptionGaps(protocol, options),
  ];
  const missing = firstForEachCheck(candidates).filter(({ name }) => !isEvaluated(name));

  const gaps = [
    ...missing,
    ...extendedDeadlines(scenario, promised),
    ...partGaps(protocol, options, isEvaluated), // A system does not inherit the guarantees of its parts.
    ...uncomparedGaps(run, result),
    ...undecidedGaps(scenario, result),
  ];
  const marked = isOwnProtocol(scenario) ? gaps.map((gap): CheckGap => ({ ...gap, isOwn: true })) : gaps;
  return [...marked, ...gapsOfInvariants(run, result)];
}

/** The report of a single run lists its checks and those that it skipped. This adds a remark on the user's other checks. */
export function withOmittedChecks(run: Run, outcome: RunOutcome): RunResult {
  const { result } = outcome;
  if (result.verdict !== "pass" || isCutOff(result)) return result;

  const isListedAsSkipped = (gap: CheckGap) => result.notAsked?.some(({ name }) => name === gap.name);
  const omitted = gapsOfRun(run, outcome)
    .filter((gap) => effectOf(gap) !== "note" && gap.reason !== "otherOptions")
    .filter((gap) => gap.isOwn && !isListedAsSkipped(gap));

  // If a whole check is missing, the gaps of its single hooks are left out.
  const wholeChecks = omitted.filter(({ hook }) => !hook).map(({ name }) => name);
  const gaps = omitted.filter(({ name, hook }) => hook === undefined || !wholeChecks.includes(name));
  return gaps.length === 0 ? result : withRemarks(result, [remark("checks.omitted", "", { gaps })]);
}

export function withGaps<Target extends Pick<Outcome, "checkGaps">>(
  outcome: Target,
  gaps: readonly CheckGap[],
): Target {
  if (gaps.length === 0) return outcome;
  return { ...outcome, checkGaps: [...(outcome.checkGaps ?? []), ...gaps] };
}

/**
 * Adds what an additional run of the kind `additional` checked to its seed's outcome. It is kept apart, because the
 * seed's own run does not make up for a check that this one left out.
 */
export function withChecksOf<Target extends Pick<Outcome, "additionalChecks">>(
  seedOutcome: Target,
  additional: string,
  { checked, checkGaps }: Pick<Outcome, "checked" | "checkGaps">,
): Target {
  const earlier = seedOutcome.additionalChecks ?? [];
  return { ...seedOutcome, additionalChecks: [...earlier, { additional, checked, checkGaps }] };
}

const optionsOf = ({ world }: Scenario): Fields => (world.options ?? {}) as Fields;

const isDropped = (gap: CheckGap): boolean => effectOf(gap) === "dropped";

function firstForEachCheck(gaps: readonly CheckGap[]): CheckGap[] {
  const byName = new Map<string, CheckGap>();
  for (const gap of gaps) {
    if (!byName.has(gap.name)) byName.set(gap.name, gap);
  }
  return [...byName.values()];
}

/** Returns a test for whether the run evaluated the check with a given name. */
function evaluatedIn({ result, levels }: RunOutcome): IsEvaluated {
  const { expectations } = result;
  // A sweep may measure a consistency level in place of expecting it.
  const measuredLevels = Object.entries(levels)
    .map(([name, verdict]) => ({ name, verdict }))
    .filter(({ verdict }) => verdict !== "unknown");
  const checks = [...expectations, ...measuredLevels];
  // A level covers the weaker ones, unless it was violated. With `harm`, it passed because its violation was expected.
  const heldLevels = checks.filter((check) => isLevel(check.name) && check.verdict !== "fail" && !("harm" in check));

  return (name) => {
    if (checks.some((check) => check.name === name)) return true;
    return isLevel(name) && heldLevels.some((level) => implies(level.name, name));
  };
}

/** The checks that the run skipped because its scenario cannot test them. */
function skippedGaps({ scenario }: Run, { notAsked = [] }: RunResult): CheckGap[] {
  return notAsked.map(({ name, reason: detail, kind }) => {
    const reason = kind ?? skipReason(name, scenario);
    return reason === "unsuitable" || reason === "exempt" ? { name, reason, detail } : { name, reason };
  });
}

/** The deadlines that are later than the protocol declares: because of the plan, the scenario's `expect` or an option. */
function extendedDeadlines(scenario: PlannedScenario, promised: Fields): CheckGap[] {
  const byPlan = scenario.generated?.gaps.filter((gap) => effectOf(gap) === "extended") ?? [];
  const byOptions = slowOptionGaps(scenario.protocol, optionsOf(scenario));

  const gaps = [...byPlan];
  for (const expectation of expectationsOf(scenario)) {
    if (!("within" in expectation)) continue;
    const name = expectation.type;
    if (!promised[name] || byPlan.some((gap) => gap.name === name)) continue;

    const usedMs = expectation.within / NS_PER_MS;
    if (usedMs > withinMs(promised, name)) gaps.push({ name, reason: "stated", withinMs: usedMs });
    else gaps.push(...byOptions.filter((gap) => gap.name === name && gap.withinMs === usedMs));
  }
  return gaps;
}

/**
 * `converged` passes without comparing anything if the protocol's `replicated` or `holds` leaves only one replica: of
 * everything, of a part, or of some keys.
 */
function uncomparedGaps(run: Run, { expectations }: RunResult): CheckGap[] {
  const name = "converged";
  const hasHeld = expectations.some((check) => check.name === name && check.verdict === "pass" && !check.harm);
  if (!hasHeld || !isOwnProtocol(run.scenario)) return [];

  return run.observer(observeReplicas).uncompared.map(({ part, keys }): CheckGap => {
    if (keys === "some") return { name, hook: part ? `some keys of ${part}` : "some keys", reason: "oneHolder" };
    if (part) return { name, hook: `the part ${part}`, reason: "oneReplica" };
    return { name, reason: "oneReplica" };
  });
}

/** The scenario's expectations that got no verdict. In an interrupted or aborted run, that is all of them. */
function undecidedGaps(scenario: Scenario, result: RunResult): CheckGap[] {
  const expectedNames = expectationsOf(scenario).map(expectationName);
  const checks = result.expectations.filter(({ name }) => name !== "invariants" && expectedNames.includes(name));

  if (isCutOff(result)) return checks.map(({ name }) => ({ name, reason: "aborted" }));
  return checks.filter(({ verdict }) => verdict === "unknown").map(({ name }) => ({ name, reason: "undecided" }));
}
