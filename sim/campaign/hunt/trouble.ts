/** Picks the problem of a run to explain: the first violation, or else the clients' longest outage. */
import { countOf, formatDuration, formatInstant } from "../../explain/index.ts";
import { outageText, withStatedLength } from "../../explain/outages.ts";
import type { Waits } from "../../explain/wait.ts";
import { lengthOf, MIN_OUTAGE_NS } from "../../metrics/outages/outage.ts";
import { isLevel } from "../../scenario/format/index.ts";
import type { RunResult } from "../../result/result.ts";
import type { RunOptions, RunOutcome } from "../../run/run.ts";
import type { Scenario } from "../../scenario/scenario.ts";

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
export function troubleOf(
  result: RunResult,
  { first: wait, outages }: Pick<Waits, "first" | "outages">,
): Trouble | undefined {
  const [violation] = result.violations;
  const isExpected = result.expectations.every(({ name, verdict }) => name !== "invariants" || verdict === "pass");
  if (violation !== undefined)
    return {
      kind: "violation",
      name: violation.invariant,
      message: sentence(violation.message),
      event: violation.event,
      atNs: violation.atNs,
      isExpected,
    };
  const failed = result.expectations.filter(({ verdict }) => verdict === "fail");
  const shown = result.expectations.filter(
    ({ name, verdict, event }) => verdict === "pass" && event !== undefined && isLevel(name),
  );
  const worst = failed.find(({ event }) => event !== undefined) ?? failed[0] ?? shown[0];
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
  if (lost > 0)
    return {
      kind: "loss",
      name: "writes.lost",
      message: `${countOf(lost, "acknowledged write")} ${lost === 1 ? "was" : "were"} lost.`,
      isExpected: false,
    };
  if (wait === undefined) return undefined;
  const listed = outages.reduce((most, outage) => (lengthOf(outage) > lengthOf(most) ? outage : most));
  const longest = withStatedLength(listed, result.facts);
  const totalNs = outages.reduce((sum, outage) => sum + lengthOf(outage), 0);
  const message =
    outages.length === 1
      ? sentence(`${outageText(longest, "past")}, starting at ${formatInstant(longest.fromNs)}`)
      : `Outages started at ${formatInstant(wait.fromNs)} and lasted ${formatDuration(totalNs)} in total; the longest lasted ${formatDuration(lengthOf(longest))}.`;
  return { kind: "wait", name: "wait", message, event: wait.event, atNs: wait.fromNs, isExpected: false };
}

function sentence(text: string): string {
  const trimmed = text.trim();
  // A name such as n5 is not capitalized.
  return `${/^[a-z-]+\d/.test(trimmed) ? trimmed.charAt(0) : trimmed.charAt(0).toUpperCase()}${trimmed.slice(1)}${/[.!?…]$/.test(trimmed) ? "" : "."}`;
}

export interface Remains {
  /** `less` means that the problem is at most half as large. `same` means that no event of the run changed. */
  readonly outcome: "gone" | "less" | "unknown" | "remains" | "same";
  readonly detail: string;
}

/** Whether the problem recurred, or undefined if that is unknown. One that is half as large does not count. */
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
    options: { purpose: trouble.kind === "loss" ? "report" : "control", levels },
  };
}

/** Whether another run has the same trouble. */
export function remainsIn({ result, levels }: RunOutcome, trouble: Trouble, before: RunResult): Remains {
  if (result.interrupted === true || result.givenUp !== undefined)
    return { outcome: "unknown", detail: result.givenUp ?? "interrupted" };
  // The digest covers events only, so a change to the nodes' state alone can still fix an invariant.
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
      return {
        outcome: verdict === "pass" ? "gone" : verdict === "fail" ? "remains" : "unknown",
        detail: `${trouble.name} ${words[verdict]}`,
      };
    }
    case "expectation": {
      const found = result.expectations.find(({ name }) => name === trouble.name);
      return {
        outcome: found?.verdict === "pass" ? "gone" : found?.verdict === "fail" ? "remains" : "unknown",
        detail: found?.detail ?? "",
      };
    }
    case "loss": {
      const [was, is] = [before, result].map(({ metrics }) => metrics["writes.lost"] ?? 0) as [number, number];
      return {
        outcome: is === 0 ? "gone" : is * 2 <= was ? "less" : "remains",
        detail: `${countOf(is, "acknowledged write")} lost`,
      };
    }
    case "wait": {
      const [was, is] = [before, result].map(({ metrics }) =>
        Math.max(metrics["unavailable.longestNs"] ?? 0, metrics["unavailable.totalNs"] ?? 0),
      ) as [number, number];
      const outcome = is * 2 > was ? "remains" : is < MIN_OUTAGE_NS || is * 10 < was ? "gone" : "less";
      return { outcome, detail: `outages last ${formatDuration(is)}` };
    }
  }
}
