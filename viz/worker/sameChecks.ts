/** Applies each run's checks to the other run too, and finds the settings that differ. Only the worker imports this. */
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
  // Two seeds of one random schedule differ only in the seed. What if keeps the generated faults, so those are compared.
  const text = a.header.undrawn !== undefined && b.header.undrawn !== undefined ? "undrawn" : "source";
  const [first, second] = [a, b].map(({ header }) => settingsOf(header[text]!, header));
  return {
    differences: differencesOf(first, second, ""),
    added: { a: missingChecks(a, b), b: missingChecks(b, a) },
  };
}

function settingsOf(source: string, { protocol, seed }: TraceHeader): object {
  const written = Object.entries(mappingOf(plainData(source))).filter(([key]) => !DESCRIPTIVE.includes(key));
  return { ...Object.fromEntries(written), protocol, seed };
}

function differencesOf(a: unknown, b: unknown, path: string): SettingDifference[] {
  if (equal(a, b)) return [];
  const textOf = (value: unknown): string | undefined =>
    value === undefined ? undefined : typeof value === "object" ? flowText(value) : String(value);
  if (path === "faults") {
    const [first, second] = [[a ?? []].flat(), [b ?? []].flat()];
    const only = (own: unknown[], other: unknown[]): string =>
      own.flatMap((fault) => (other.some((one) => equal(one, fault)) ? [] : [textOf(fault)])).join(", ") || "none";
    return [{ path: "extra faults", a: only(first, second), b: only(second, first) }];
  }
  if ([a, b].some((value) => value !== undefined && (typeof value !== "object" || Array.isArray(value))))
    return [{ path, a: textOf(a), b: textOf(b) }];
  const [first, second] = [mappingOf(a), mappingOf(b)];
  return Object.keys({ ...first, ...second }).flatMap((key) =>
    differencesOf(first[key], second[key], path === "" ? key : `${path}.${key}`),
  );
}

const resultOf = ({ footer }: Trace): RunResult | undefined =>
  (upgradedResult(footer.result) as RunResult) ?? undefined;

function missingChecks(own: Trace, other: Trace): Check[] {
  const result = resultOf(own);
  if (result === undefined || !own.footer.complete || result.events > MOST_EVENTS) return [];
  const wanted = new Set(resultOf(other)?.expectations.map(({ name }) => name));
  for (const { name } of result.expectations) wanted.delete(name);
  return [...wanted].flatMap((name): Check[] => {
    const found = isLevel(name) ? levelVerdictIn(own, name) : rerunWith(name, own.header, other.header, result);
    if (found === undefined) return [];
    return [{ name, status: found.verdict, detail: found.detail, finding: found.detail, event: undefined }];
  });
}

/** Convergence and progress are not in the history. The rerun counts only if it has the same digest. */
function rerunWith(name: string, own: TraceHeader, other: TraceHeader, { digest }: RunResult) {
  if ((name !== "converged" && name !== "progress") || own.host === "real") return undefined;
  try {
    const wanted = expectationsOf(scenarioFrom(other.source, { name, seed: other.seed })).find(
      ({ type }) => type === name,
    );
    if (wanted === undefined || !("within" in wanted)) return undefined;
    const overrides = [{ path: "expect", value: `{ ${name}: { within: ${wanted.within}ns } }` }];
    const { result } = driveToEnd(
      scenarioFrom(own.source, { name, seed: own.seed, overrides, writtenBy: own.program }),
      OBSERVERS,
      { purpose: "report" },
    );
    return result.digest === digest ? result.expectations.find((one) => one.name === name) : undefined;
  } catch {
    // The page lacks the protocol, or the scenario leaves no time for this check. It is shown as not checked.
    return undefined;
  }
}
