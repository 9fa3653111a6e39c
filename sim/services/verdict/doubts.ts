/**
 * Finds successes that the run's traffic, or a test runner's own report, contradicts. A doubt is such a contradiction,
 * as when a command exits with 0 although all its connections were refused. It is reported beside a pass.
 */
import { countOf } from "../../explain/index.ts";
import type { Doubt } from "../../runtime/assertions.ts";
import type { ServicesFacts } from "./facts.ts";
import type { Call } from "./test-calls.ts";

export const doubtOf = ({ doubt, ignoredStatus: status = 0 }: Call): Doubt | undefined =>
  doubt ?? (status >= 500 ? { type: "status", status } : undefined);

export function doubtText(doubt: Doubt): string {
  if (doubt.type === "status") return `got only HTTP errors such as ${doubt.status}`;
  if (doubt.type === "refused") return "had all its connections refused";
  return `${doubt.type === "skipped" ? "ran no test and " : ""}printed \`${doubt.line}\``;
}

/** How many doubtful calls must end the run. A single one may have met a slow recovery. */
const MIN_CALLS = 2;

export function doubtfulSuccesses(run: ServicesFacts): { name: string; text: string }[] {
  const { doubt, command } = run.notesOf("commandEnded").findLast(({ stage }) => stage === "check") ?? {};
  if (doubt !== undefined) {
    return [{ name: "check", text: `\`${command}\` exited with 0 although it ${doubtText(doubt)}` }];
  }

  const doubts = run.hasOperations ? [] : run.calls.faultFree.filter(({ outcome }) => outcome === "ok").map(doubtOf);
  // The doubts since the last call without one. If those are too few, only a runner's reported failures count.
  const last = doubts.slice(doubts.lastIndexOf(undefined) + 1);
  const counted = last.length >= MIN_CALLS ? last : doubts.filter((candidate) => candidate?.type === "failed");
  const example = counted.at(-1);
  const calls = countOf(counted.length, "doubtful call");
  if (example === undefined) return [];
  return [{ name: "client", text: `${calls} of \`client\` counted as successful; the last ${doubtText(example)}` }];
}
