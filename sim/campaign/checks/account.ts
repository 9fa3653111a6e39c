/** Accounts for every guarantee and invariant that a protocol declares: a run evaluated it, or has a reason why not. */
import { implies } from "../../check/index.ts";
import type { CheckGap } from "../../explain/remarks/checks.ts";
import { withRemarks } from "../../explain/remarks/fields.ts";
import { remark } from "../../explain/remarks/remark.ts";
import { NS_PER_MS } from "../../kernel/time.ts";
import { expectationsOf } from "../../run/lean.ts";
import { observeReplicas } from "../../run/observers/replicas.ts";
import type { Run, RunOutcome } from "../../run/run.ts";
import { isLevel } from "../../scenario/format/index.ts";
import type { RunResult } from "../../scenario/outcome/result.ts";
import { promisesUnder } from "../../scenario/protocol/promises.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { expectationName } from "../audit/audit.ts";
import type { Outcome } from "../jobs/job.ts";
import { isCutOff } from "../jobs/verdict.ts";
import { readData } from "../shrink/data.ts";
import { huntingOf } from "../subject.ts";
import type { Fields } from "../swarm/data.ts";
import type { PlannedScenario } from "../swarm/plan.ts";
import { withinMs } from "../swarm/timeline.ts";
import { effectOf } from "../tally/gaps.ts";
import type { CheckPlan } from "./changes.ts";
import { guaranteed, slowOptionGaps } from "./generated.ts";
import { gapsOfInvariants } from "./invariant-gaps.ts";
import { hasOwnSwarmGuarantees, isOwnProtocol } from "./ownership.ts";
import { misplacedGaps, namesIn, otherOptionGaps, partGaps, promisedNames, type IsEvaluated } from "./unapplied.ts";
import { skipReason } from "./written.ts";

export const withGaps = <One extends Pick<Outcome, "checkGaps">>(outcome: One, gaps: readonly CheckGap[]): One =>
  gaps.length === 0 ? outcome : { ...outcome, checkGaps: [...(outcome.checkGaps ?? []), ...gaps] };

/** Keeps what an additional run checked. The seed's own run does not vouch for a check that this one left out. */
export function withChecksOf<One extends Pick<Outcome, "additionalChecks">>(
  own: One,
  additional: string,
  { checked, checkGaps }: Pick<Outcome, "checked" | "checkGaps">,
): One {
  return { ...own, additionalChecks: [...(own.additionalChecks ?? []), { additional, checked, checkGaps }] };
}

/** What the run evaluated decides which checks are missing. The plan, such as `dropped`, only supplies their reasons. */
export function gapsOfRun(run: Run, outcome: RunOutcome, dropped: readonly CheckGap[] = []): CheckGap[] {
  const scenario: PlannedScenario = run.scenario;
  const { protocol, world, generated } = scenario;
  if (!huntingOf(protocol).isAccounted) return [];
  const { result } = outcome;
  const isEvaluated = evaluatedIn(outcome);
  const swarm = swarmGuarantees(scenario);
  const options = (world.options ?? {}) as Fields;
  const promised = { ...swarm.expect, ...promisesUnder(protocol, options) };
  const usual = [...promisedNames(protocol, {}), ...namesIn(protocol.promises ?? {})];
  const planned = [...(generated?.gaps ?? []), ...dropped];
  // The first reason for each check counts.
  const missing = [
    ...planned.filter((gap) => effectOf(gap) === "dropped"),
    ...skippedGaps(run, result).filter(({ name }) => name in promised),
    ...namesIn(promised).map((name): CheckGap => ({ name, reason: "expect" })),
    ...swarm.gaps.filter((gap) => effectOf(gap) === "dropped"),
    ...usual.map((name): CheckGap => ({ name, reason: "options" })),
    ...misplacedGaps(protocol),
    ...otherOptionGaps(protocol, options),
  ].filter(({ name }, at, all) => !isEvaluated(name) && all.findIndex((one) => one.name === name) === at);
  const gaps = [
    ...missing,
    ...extensions(scenario, promised),
    ...partGaps(protocol, options, isEvaluated),
    ...uncomparedGaps(run, result),
    ...undecidedGaps(scenario, result),
  ];
  const isOwn = isOwnProtocol(scenario);
  return [...gaps.map((gap) => (isOwn ? { ...gap, isOwn } : gap)), ...gapsOfInvariants(run, result)];
}

/** A single run lists its checks and those that it had no room for. This adds a note on the user's other checks. */
export function withOmittedChecks(run: Run, outcome: RunOutcome): RunResult {
  const { result } = outcome;
  if (result.verdict !== "pass" || isCutOff(result)) return result;
  const gaps = gapsOfRun(run, outcome)
    .filter((gap) => effectOf(gap) !== "note" && gap.reason !== "otherOptions")
    .filter(({ name, isOwn }) => isOwn && !result.notAsked?.some((one) => one.name === name))
    .filter(({ name, hook }, _, all) => hook === undefined || !all.some((one) => one.name === name && !one.hook));
  return gaps.length === 0 ? result : withRemarks(result, [remark("checks.omitted", "", { gaps })]);
}

/** A level covers the weaker ones unless it was violated. A sweep may measure a level in place of expecting it. */
function evaluatedIn({ result: { expectations, remarks = [] }, levels }: RunOutcome): IsEvaluated {
  const measured = Object.entries(levels).flatMap(([name, verdict]) =>
    verdict === "unknown" ? [] : { name, verdict },
  );
  const all = [...expectations, ...measured];
  const held = all.filter((one) => isLevel(one.name) && one.verdict !== "fail" && !("harm" in one));
  return (name) =>
    all.some((one) => one.name === name) ||
    (isLevel(name) && held.some((one) => implies(one.name, name))) ||
    remarks.some(({ kind, subject }) => kind === "checks.unenforced" && subject === name);
}

const NO_CHECKS: CheckPlan = { expect: {}, gaps: [] };

/** A scenario with its own checks lacks what a module declares only in `swarm.guarantees`. */
function swarmGuarantees({ protocol, source, generated }: PlannedScenario): CheckPlan {
  if (generated !== undefined || !hasOwnSwarmGuarantees(protocol)) return NO_CHECKS;
  try {
    return guaranteed(protocol, readData(source));
  } catch {
    // It may rely on settings that only generated scenarios have.
    const detail = "it throws for this scenario";
    return { expect: {}, gaps: [{ name: "swarm.guarantees", reason: "unsuitable", detail }] };
  }
}

const skippedGaps = ({ scenario, ending }: Run, { notAsked = [] }: RunResult): CheckGap[] =>
  notAsked.map(({ name, reason: detail }) => {
    const reason = skipReason(name, scenario, ending.lasting.length > 0);
    return { name, reason, ...(reason === "unsuitable" && { detail }) };
  });

/** A deadline that is later than declared, and that the plan did not extend, comes from an option or from `expect`. */
function extensions(scenario: PlannedScenario, promised: Fields): CheckGap[] {
  const { protocol, world, generated } = scenario;
  const planned = generated?.gaps.filter((gap) => effectOf(gap) === "extended") ?? [];
  const slow = slowOptionGaps(protocol, (world.options ?? {}) as Fields);
  const others = expectationsOf(scenario).flatMap((one): CheckGap[] => {
    if (!("within" in one) || !promised[one.type] || planned.some(({ name }) => name === one.type)) return [];
    const usedMs = one.within / NS_PER_MS;
    if (usedMs > withinMs(promised, one.type)) return [{ name: one.type, reason: "stated", withinMs: usedMs }];
    return slow.filter((gap) => gap.name === one.type && gap.withinMs === usedMs);
  });
  return [...planned, ...others];
}

/** `converged` passes if `replicated` or `holds` leaves only one replica: of everything, of a part, or of some keys. */
function uncomparedGaps(run: Run, { expectations }: RunResult): CheckGap[] {
  const name = "converged";
  const hasHeld = expectations.some((one) => one.name === name && one.verdict === "pass" && !one.harm);
  if (!hasHeld || !isOwnProtocol(run.scenario)) return [];
  return run.observer(observeReplicas).uncompared.map(({ part, keys }): CheckGap => {
    if (keys === "some") return { name, hook: part ? `some keys of ${part}` : "some keys", reason: "oneHolder" };
    return { name, ...(part && { hook: `the part ${part}` }), reason: "oneReplica" };
  });
}

function undecidedGaps(scenario: Scenario, result: RunResult): CheckGap[] {
  const reason = isCutOff(result) ? "aborted" : "undecided";
  const own = expectationsOf(scenario).map(expectationName);
  return result.expectations
    .filter(({ name }) => name !== "invariants" && own.includes(name))
    .flatMap(({ name, verdict }) => (reason === "aborted" || verdict === "unknown" ? { name, reason } : []));
}
