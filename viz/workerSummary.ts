/** The steps that `explain` prints, with what the scenario says about itself. Only the worker imports this. */
import { summaryOf } from "../sim/run/summary.ts";
import type { RunResult } from "../sim/scenario/outcome/result.ts";
import { flowText } from "../sim/scenario/reading/written.ts";
import type { Trace } from "../sim/trace/decode.ts";
import type { RunSummary } from "./model/narrative/story.ts";
import { counterexampleIn } from "./workerHistory.ts";
import { mappingOf, plainData } from "./workerOutcome.ts";
import { protocolOf } from "./workerRun.ts";

/** The page waits for the steps, and they take a pass over all events. */
const MOST_EVENTS = 600_000;
const MOST_LETTERS = 130;

/** `isAtHand`: false for a trace that stays on its server, which is not read through. */
export function runSummary(trace: Trace, result: RunResult, isAtHand: boolean): RunSummary | undefined {
  try {
    const summary = summaryOf(trace, result, {
      protocol: protocolOf(trace.header.protocol),
      counterexample: (level) => counterexampleIn(trace, level),
      mostEvents: isAtHand ? MOST_EVENTS : 0,
    });
    return { ...summary, notes: [...scenarioNotes(trace.header.source, summary.kind), ...summary.definitions] };
  } catch {
    // A trace must open even if a block is damaged, or if today's protocol cannot word its messages.
    return undefined;
  }
}

/** The description. Without one, the settings that are most likely to matter. */
function scenarioNotes(source: string, kind: RunSummary["kind"]): RunSummary["notes"] {
  const { description, options, workload, network } = mappingOf(plainData(source));
  // A hunt's description only repeats the failure.
  if (typeof description === "string" && !description.startsWith("A shrunk scenario in which "))
    return [{ term: "Scenario", text: description }];
  const { mutant: _, ...others } = mappingOf(options);
  const settings = { Options: others, ...(kind === "metric" && { Workload: workload, Network: network }) };
  return Object.entries(settings).flatMap(([term, fields]) => {
    const text = Object.entries(mappingOf(fields))
      .map(([name, value]) => `${name}: ${flowText(value)}`)
      .join(", ");
    return text === "" ? [] : [{ term, text: text.length > MOST_LETTERS ? `${text.slice(0, MOST_LETTERS)}…` : text }];
  });
}
