/** A hunt's result as JUnit's XML, which most services that run tests read: a case a distinct failure, and one for all the rest. */
import { seedOf } from "../../app/hunt/file-seed.ts";
import { countOf } from "../../explain/index.ts";
import { additionalRunNote } from "../../explain/remarks/additional-runs.ts";
import { remarkLines } from "../../explain/remarks/words.ts";
import { missingSentence } from "../../app/merge/missing.node.ts";
import { continuation, otherMessages } from "./report.ts";
import { shellQuoted } from "../../platform/program.ts";
import type { HuntResult } from "../../app/hunt/result.ts";
import { testSuites, type TestCase } from "../output/junit.ts";
import { auditCases } from "./mutants-report.ts";
import { whyUntested } from "../../app/hunt/diagnostics.ts";
import type { UndecidedRuns } from "../../campaign/ledger/verdicts.ts";
import { repeatCommands } from "../../app/hunt/undecided.ts";
import { entriesIn, type Dimension } from "../../campaign/ledger/ledger.ts";
import { entryText, untestedEntries } from "../../campaign/ledger/words.ts";

export function formatJunit(result: HuntResult): string {
  const { scenario, protocol, mutant, runs, failures, withoutVerdict, wallTimeMs, missing = [], audit = [] } = result;
  const className = `splitbrain.${bareName(protocol)}`;
  const seconds = wallTimeMs / 1000;
  const others = failures.map((failure) => {
    const resets = failure.resetService === undefined ? [] : [additionalRunNote(failure)];
    return ["", ...resets, ...otherMessages(failure)].join("\n");
  });
  const remarks = remarkLines(result.remarks).map(({ label, text }) => `${label}: ${text}`);
  const output = [...remarks, ...untestedLines(result)].join("\n");
  const cases = [
    ...failures.map(({ name, message, scenario: file, trace, hasModules, shrinkingStopped, ...seeds }, at): TestCase =>
      ({ className, name: `${name} (seed ${seedOf(seeds)})`, failure: { type: name, message, text: file === "" ? message : `${message}\nsplitbrain run ${shellQuoted(file)}${trace === "" ? "" : `\nsplitbrain view ${shellQuoted(hasModules ? file : trace)}`}${continuation(file, shrinkingStopped)}${others[at]}` } })),
    ...withoutVerdict.map((one) => undecidedCase(className, one, result.verdict === "pass")),
    ...missing.map((part): TestCase => ({ className, name: `shard ${part.shard}`, error: { type: "missing", message: missingSentence(part), text: part.command } })),
    ...(failures.length > 0 ? [] : whyUntested(result)).map((message): TestCase => ({ className, name: "nothing was tested", error: { type: "unknown", message } })),
    // Without a case of its own a campaign without failures would look like one that tested nothing.
    { className, name: `${runs} runs`, seconds, output, skipped: runs === 0 ? "" : undefined },
    ...auditCases(audit),
  ];
  cases.push(...verdictCase(result, className, cases));
  return testSuites("splitbrain hunt", mutant === undefined ? scenario : `${scenario} (${mutant})`, cases, propertiesOf(result), seconds);
}

/** Adds a test case for a failed or unknown hunt, unless another case already reports that verdict. */
function verdictCase({ verdict, runs }: HuntResult, className: string, cases: readonly TestCase[]): TestCase[] {
  const element = verdict === "fail" ? "failure" : "error";
  if (verdict === "pass" || cases.some((one) => one[element] !== undefined)) return [];
  const message = runs === 0 ? "No run finished. Allow more time, or shorten the scenario." : `Verdict: ${verdict}.`;
  return [{ className, name: "verdict", [element]: { type: verdict, message } }];
}

const LIMITS_OF_PASS: readonly Dimension[] = ["guarantees", "checks", "exemptions", "timers", "sizes"];

function untestedLines({ verdict, ledger }: HuntResult): string[] {
  if (verdict !== "pass") return [];
  const listed = untestedEntries(ledger)
    .filter(({ dimension, items = [] }) => LIMITS_OF_PASS.includes(dimension) && items.length > 0);
  const leftOut = entriesIn(ledger, "limits", "skipped").map(({ name }) => name);
  const limits = leftOut.length === 0 ? [] : [`${leftOut.join(", ")} under random faults`];
  return [...listed.map(entryText), ...limits].map((text) => `not tested: ${text}`);
}

/** An error fails the suite in CI, so the runs that a passing hunt tolerates are skipped cases. */
function undecidedCase(className: string, undecided: UndecidedRuns, isTolerated: boolean): TestCase {
  const { kind, seed, runs, message, isAsWritten } = undecided;
  const name = `${kind} (seed ${seed}, ${isAsWritten ? "as written" : countOf(runs, "run")})`;
  const [text] = repeatCommands(undecided);
  if (isTolerated) return { className, name, skipped: message, output: text };
  return { className, name, error: { type: kind, message, text } };
}

/** Services group by what stands between the dots of a class's name: of a module, `./my-protocol.ts`, that is its name alone. */
function bareName(protocol: string): string {
  return protocol.replace(/^.*\//, "").replace(/\.\w+$/, "").replaceAll(".", "-");
}

function propertiesOf({ verdict, firstSeed, runs, events, virtualTimeNs, ended }: HuntResult): [string, string | number][] {
  return [["verdict", verdict], ["firstSeed", firstSeed], ["runs", runs], ["events", events], ["virtualTimeNs", virtualTimeNs], ["ended", ended]];
}
