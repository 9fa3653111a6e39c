/**
 * Puts two compared runs on common ground: it finds the settings in which their scenarios differ, and gives each run
 * the checks that only the other one has. Only the worker imports this.
 */
import { equal } from "../../sim/data/equal.ts";
import { driveToEnd } from "../../sim/run/drive.ts";
import { expectationsOf } from "../../sim/run/lean.ts";
import { upgradedResult } from "../../sim/scenario/outcome/stored-result.ts";
import { isLevel } from "../../sim/scenario/format/index.ts";
import type { RunResult } from "../../sim/result/result.ts";
import { flowText } from "../../sim/scenario/reading/written.ts";
import type { Trace } from "../../sim/trace/decode.ts";
import type { TraceHeader } from "../../sim/trace/event.ts";
import type { Check } from "../model/narrative/outcome.ts";
import { levelVerdictIn } from "../workerHistory.ts";
import { mappingOf, plainData } from "./outcome.ts";
import { scenarioFrom } from "../workerRun.ts";
import type { CommonGround } from "../compare/data.ts";
import type { SettingDifference } from "../compare/settings.ts";
import { keysDroppedBy } from "../../sim/scenario/derived.ts";
import { OBSERVERS } from "../../sim/observe/index.ts";

/** A longer run gets no further checks, because the comparison waits for them. */
const MOST_EVENTS = 1_000_000;
/** These keys do not change what happens in a run. */
const DESCRIPTIVE = keysDroppedBy("compared");

export function commonGround(a: Trace, b: Trace): CommonGround {
  // `undrawn` is the scenario before its random faults were generated. If both runs have one, compare those, so that
  // two seeds of one random schedule differ only in the seed. A What if run keeps the generated faults, so in that
  // case the final sources are compared.
  const sourceField = a.header.undrawn !== undefined && b.header.undrawn !== undefined ? "undrawn" : "source";
  const [first, second] = [a, b].map(({ header }) => settingsOf(header[sourceField]!, header));
  const differences = differencesOf(first, second, "");
  const extraFaults = faultsOnlyIn(second!["faults"], first!["faults"]);
  const onlyAddsFaults =
    differences.length === 1 &&
    extraFaults.length > 0 &&
    faultsOnlyIn(first!["faults"], second!["faults"]).length === 0;
  return {
    differences,
    addsFault: onlyAddsFaults && extraFaults.every((fault) => !("heal" in mappingOf(fault))),
    added: { a: missingChecks(a, b), b: missingChecks(b, a) },
  };
}

function settingsOf(source: string, { protocol, seed }: TraceHeader): Record<string, unknown> {
  const written = Object.entries(mappingOf(plainData(source))).filter(([key]) => !DESCRIPTIVE.includes(key));
  return { ...Object.fromEntries(written), protocol, seed };
}

function faultsOnlyIn(faults: unknown, others: unknown): unknown[] {
  return [faults ?? []].flat().filter((fault) => ![others].flat().some((other) => equal(other, fault)));
}

/** Compares two settings recursively. Lists are compared as a whole, except the list of faults. */
function differencesOf(a: unknown, b: unknown, path: string): SettingDifference[] {
  if (equal(a, b)) return [];

  const textOf = (value: unknown): string | undefined => {
    if (value === undefined) return undefined;
    return typeof value === "object" ? flowText(value) : String(value);
  };
  if (path === "faults") {
    const onlyIn = (faults: unknown, others: unknown): string =>
      faultsOnlyIn(faults, others).map(textOf).join(", ") || "none";
    return [{ path: "extra faults", a: onlyIn(a, b), b: onlyIn(b, a) }];
  }

  const isLeaf = (value: unknown): boolean =>
    value !== undefined && (typeof value !== "object" || Array.isArray(value));
  if (isLeaf(a) || isLeaf(b)) return [{ path, a: textOf(a), b: textOf(b) }];

  const first = mappingOf(a);
  const second = mappingOf(b);
  return Object.keys({ ...first, ...second }).flatMap((key) =>
    differencesOf(first[key], second[key], path === "" ? key : `${path}.${key}`),
  );
}

const resultOf = ({ footer }: Trace): RunResult | undefined =>
  (upgradedResult(footer.result) as RunResult) ?? undefined;

/** The names of the checks that a run evaluated. */
export const checksOf = (trace: Trace): string[] => resultOf(trace)?.expectations.map(({ name }) => name) ?? [];

/** The results, for this trace, of the checks that only the other run has. */
function missingChecks(trace: Trace, other: Trace): Check[] {
  const result = resultOf(trace);
  if (result === undefined || !trace.footer.complete || result.events > MOST_EVENTS) return [];

  const wanted = new Set(checksOf(other));
  for (const { name } of result.expectations) wanted.delete(name);
  return [...wanted].flatMap((name): Check[] => {
    // A consistency level can be checked from the trace's history alone.
    const found = isLevel(name) ? levelVerdictIn(trace, name) : rerunWith(name, trace.header, other.header, result);
    if (found === undefined) return [];
    return [{ name, status: found.verdict, detail: found.detail, finding: found.detail, event: undefined }];
  });
}

/** Convergence and progress cannot be checked from the history, so they need a rerun. It must have the same digest. */
function rerunWith(name: string, header: TraceHeader, other: TraceHeader, { digest }: RunResult) {
  if ((name !== "converged" && name !== "progress") || header.host === "real") return undefined;
  try {
    const wanted = expectationsOf(scenarioFrom(other.source, { name, seed: other.seed })).find(
      ({ type }) => type === name,
    );
    if (wanted === undefined || !("within" in wanted)) return undefined;

    const overrides = [{ path: "expect", value: `{ ${name}: { within: ${wanted.within}ns } }` }];
    const { result } = driveToEnd(
      scenarioFrom(header.source, { name, seed: header.seed, overrides, writtenBy: header.program }),
      OBSERVERS,
      { purpose: "report" },
    );
    return result.digest === digest ? result.expectations.find((expectation) => expectation.name === name) : undefined;
  } catch {
    // The page lacks the protocol, or the scenario leaves no time for this check. It is shown as not checked.
    return undefined;
  }
}
