/**
 * Picks the one problem of a run to explain (its "trouble"), and tests whether another run still has it.
 *
 * In order of preference: the first violated invariant, a failed expectation, an expected violation of a consistency
 * level, lost writes, and the clients' outages.
 *
 * A caller takes `troubleOf` the original run, changes the scenario (for example by removing a fault), runs that
 * with the options from `askingFor`, and passes the outcome to `remainsIn`. A trouble of the kind `wait` is an
 * outage.
 */
import { sumBy } from "../../data/sum.ts";
import { countOf, formatDuration, formatInstant } from "../../explain/index.ts";
import { outageText, withStatedLength } from "../../explain/outages.ts";
import type { Waits } from "../../explain/wait.ts";
import { lengthOf, MIN_OUTAGE_NS } from "../../metrics/outages/outage.ts";
import { isLevel } from "../../scenario/format/index.ts";
import type { RunResult } from "../../result/result.ts";
import type { RunOptions, RunOutcome } from "../../run/run.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { capitalized } from "../../text/capitalized.ts";

export interface Trouble {
  readonly kind: "violation" | "level" | "expectation" | "loss" | "wait";
  /** The name of the invariant, consistency level or metric, or else `wait`. */
  readonly name: string;
  /** One sentence, with its full stop. */
  readonly message: string;
  /** For an expectation, the message with its metric's name, and without saying that the scenario expects it. */
  readonly finding?: string | undefined;
  readonly event?: number | undefined;
  readonly atNs?: number | undefined;
  /** Whether the scenario expects this problem. */
  readonly isExpected: boolean;
}

/** The run's problem, or undefined if it had none. */
export function troubleOf(result: RunResult, waits: Pick<Waits, "first" | "outages">): Trouble | undefined {
  const [violation] = result.violations;
  const isExpected = result.expectations.every(({ name, verdict }) => name !== "invariants" || verdict === "pass");
  if (violation !== undefined) {
    return {
      kind: "violation",
      name: violation.invariant,
      message: sentence(violation.message),
      event: violation.event,
      atNs: violation.atNs,
      isExpected,
    };
  }

  const failed = result.expectations.filter(({ verdict }) => verdict === "fail");
  // A level that passes and still has an event was expected to be violated, as in `linearizable: false`.
  const expectedViolations = result.expectations.filter(
    ({ name, verdict, event }) => verdict === "pass" && event !== undefined && isLevel(name),
  );
  const worst = failed.find(({ event }) => event !== undefined) ?? failed[0] ?? expectedViolations[0];
  if (worst !== undefined) {
    const { name, detail, finding = detail, event, atNs } = worst;
    return {
      kind: isLevel(name) ? "level" : "expectation",
      name,
      message: sentence(detail),
      finding,
      event,
      atNs,
      isExpected: worst.verdict === "pass",
    };
  }

  const lost = result.metrics["writes.lost"] ?? 0;
  if (lost > 0) {
    return {
      kind: "loss",
      name: "writes.lost",
      message: `${countOf(lost, "acknowledged write")} ${lost === 1 ? "was" : "were"} lost.`,
      isExpected: false,
    };
  }

  const { first: wait, outages } = waits;
  if (wait === undefined) return undefined;
  const longestListed = outages.reduce((most, outage) => (lengthOf(outage) > lengthOf(most) ? outage : most));
  const longest = withStatedLength(longestListed, result.facts);
  const totalNs = sumBy(outages, lengthOf);
  const message =
    outages.length === 1
      ? sentence(`${outageText(longest, "past")}, starting at ${formatInstant(longest.fromNs)}`)
      : `Outages started at ${formatInstant(wait.fromNs)} and lasted ${formatDuration(totalNs)} in total; the longest lasted ${formatDuration(lengthOf(longest))}.`;
  return { kind: "wait", name: "wait", message, event: wait.event, atNs: wait.fromNs, isExpected: false };
}

function sentence(text: string): string {
  const trimmed = text.trim();
  // A name such as n5 is not capitalized.
  const startsWithName = /^[a-z-]+\d/.test(trimmed);
  const fullStop = /[.!?…]$/.test(trimmed) ? "" : ".";
  return (startsWithName ? trimmed : capitalized(trimmed)) + fullStop;
}

export interface Remains {
  /** `less` means that the problem is at most half as large. `same` means that no event of the run changed. */
  readonly outcome: "gone" | "less" | "unknown" | "remains" | "same";
  readonly detail: string;
}

/** Whether the problem recurred, or undefined if that is unknown. The outcome `less` counts as not recurring. */
export const cameAgain = ({ outcome }: Remains): boolean | undefined =>
  outcome === "unknown" ? undefined : outcome === "remains" || outcome === "same";

/** The scenario and options for another run, which checks only whether the same problem occurs. */
export function askingFor(
  trouble: Trouble,
  scenario: Scenario,
): { readonly scenario: Scenario; readonly options: RunOptions } {
  const expect = trouble.kind === "expectation" ? scenario.expect : [];
  const levels = trouble.kind === "level" && isLevel(trouble.name) ? [trouble.name] : [];
  return {
    scenario: { ...scenario, expect, promised: undefined },
    // A "control" run is only compared with the original. A loss is checked with all the observers of a "report" run.
    options: { purpose: trouble.kind === "loss" ? "report" : "control", levels },
  };
}

const OUTCOME_BY_VERDICT = { pass: "gone", fail: "remains", unknown: "unknown" } as const;

/** Whether another run has the same problem. */
export function remainsIn({ result, levels }: RunOutcome, trouble: Trouble, before: RunResult): Remains {
  if (result.interrupted === true || result.givenUp !== undefined) {
    return { outcome: "unknown", detail: result.givenUp ?? "interrupted" };
  }

  // Equal digests mean the same events. But a change can fix an invariant by altering only the nodes' state, which the
  // digest does not cover, so an invariant that now holds is not reported as "same".
  const isFixed =
    trouble.kind === "violation" && result.violations.every(({ invariant }) => invariant !== trouble.name);
  if (result.digest === before.digest && !isFixed) return { outcome: "same", detail: "the run is unchanged" };

  switch (trouble.kind) {
    case "violation": {
      const found = result.violations.find(({ invariant }) => invariant === trouble.name);
      return found === undefined
        ? { outcome: "gone", detail: `${trouble.name} holds` }
        : { outcome: "remains", detail: `${trouble.name} is violated at ${formatInstant(found.atNs)}` };
    }
    case "level": {
      const verdict = levels[trouble.name] ?? "unknown";
      const words = {
        pass: "holds",
        fail: "is still violated",
        unknown: "could not be decided",
      } as const;
      return { outcome: OUTCOME_BY_VERDICT[verdict], detail: `${trouble.name} ${words[verdict]}` };
    }
    case "expectation": {
      const found = result.expectations.find(({ name }) => name === trouble.name);
      return { outcome: OUTCOME_BY_VERDICT[found?.verdict ?? "unknown"], detail: found?.detail ?? "" };
    }
    case "loss": {
      const lostBefore = before.metrics["writes.lost"] ?? 0;
      const lost = result.metrics["writes.lost"] ?? 0;
      const detail = `${countOf(lost, "acknowledged write")} lost`;
      if (lost === 0) return { outcome: "gone", detail };
      return { outcome: lost * 2 <= lostBefore ? "less" : "remains", detail };
    }
    case "wait": {
      const beforeNs = unavailableNs(before);
      const afterNs = unavailableNs(result);
      const detail = `outages last ${formatDuration(afterNs)}`;
      // Above half of the original length the outage remains. Below a tenth, or too short to count, it is gone.
      if (afterNs * 2 > beforeNs) return { outcome: "remains", detail };
      const isNegligible = afterNs < MIN_OUTAGE_NS || afterNs * 10 < beforeNs;
      return { outcome: isNegligible ? "gone" : "less", detail };
    }
  }
}

const unavailableNs = ({ metrics }: RunResult): number =>
  Math.max(metrics["unavailable.longestNs"] ?? 0, metrics["unavailable.totalNs"] ?? 0);
