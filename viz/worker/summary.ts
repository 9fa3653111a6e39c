/**
 * A run's summary for the page: the steps that `explain` prints, the remarks on the run, and notes from its scenario.
 * Only the worker imports this. A summary's `kind` is what its steps lead to: an invariant's `violation`, a consistency
 * `level`, a `metric`, another `check`, or `none`.
 */
import { summaryOfFacts } from "../../sim/explain/facts/summary.ts";
import { isGeneratedDescription } from "../../sim/explain/free-text.ts";
import { lostChangeText } from "../../sim/explain/lost-changes.ts";
import { remarksOf } from "../../sim/explain/remarks/fields.ts";
import { linesBesides, remarkLines } from "../../sim/explain/remarks/words.ts";
import { formatValue } from "../../sim/explain/value.ts";
import { summaryOf } from "../../sim/diagnose/failure/summary.ts";
import type { RunResult } from "../../sim/result/result.ts";
import { flowText } from "../../sim/scenario/reading/written.ts";
import { errorMessage } from "../../sim/text/errors.ts";
import type { Trace } from "../../sim/trace/decode.ts";
import { listText } from "../model/layout/plainText.ts";
import type { RunSummary } from "../model/narrative/story.ts";
import { caughtBy, headlineWithout } from "./bug.ts";
import { counterexampleIn } from "../workerHistory.ts";
import { mappingOf, plainData } from "./outcome.ts";
import { optionsIn, protocolOf } from "../workerRun.ts";
import type { FailureStory, RunFacts } from "../../sim/explain/steps/index.ts";

/** The page waits for the steps, and they take a pass over all events. */
const MOST_EVENTS = 600_000;
const MOST_SETTINGS = 6;
/** The maximum length of one setting's text. */
const MOST_LETTERS = 130;
const WITHOUT_MODULE = {
  term: "No source",
  text: "This is the recorded run. For its source and What if, run `splitbrain view` in the project, with the same code.",
};

/**
 * Never throws for a damaged trace: the summary then says why it has no steps. `isLocal` is false for a trace that
 * stays on its server. The events of such a trace are not read in full.
 */
export function runSummary(
  trace: Trace,
  result: RunResult,
  isLocal: boolean,
  explanation?: FailureStory,
  { findConflict, findCatchUps }: Pick<RunFacts, "findConflict" | "findCatchUps"> = {},
): RunSummary {
  try {
    const protocol = protocolOf(trace.header.protocol);
    let catchUps: RunSummary["catchUps"];
    const summary = summaryOf(trace, result, {
      protocol,
      protocolOptions: protocol?.timeline && optionsIn(trace.header),
      explanation,
      findConflict,
      // The result is kept, because the page needs the replicas' catch-ups too.
      findCatchUps() {
        catchUps = findCatchUps?.();
        return catchUps;
      },
      counterexample: (level) => counterexampleIn(trace, level),
      mostEvents: isLocal ? MOST_EVENTS : 0,
    });

    const lost = (result.lostChanges ?? []).map(lostChangeText);
    // The scenario is meant to catch a mutant (an injected bug), but this run does not have it.
    const absentBug = result.mutant === undefined ? caughtBy(trace.header.source, protocol) : undefined;
    return {
      ...summary,
      catchUps,
      ...(absentBug && { absentBug, headline: headlineWithout(absentBug.name, summary.headline) }),
      // Remarks that the headline or a note already shows are omitted. `false` leaves out advice on `expect`.
      remarks: linesBesides(summaryOfFacts(result).remarks, [shownHeadline(summary), ...lost], false),
      notes: [
        ...lost.map((text) => ({ term: "Not persisted", text: `${text}.` })),
        ...scenarioNotes(trace.header.source, summary.kind),
        ...summary.definitions,
        ...(protocol === undefined && /\.[cm]?[jt]s$/.test(trace.header.protocol) ? [WITHOUT_MODULE] : []),
      ],
      units: unitsOf(protocol),
    };
  } catch (error) {
    return withoutSteps(result, error);
  }
}

/** A trace must open even if a block is damaged, or if the current protocol cannot describe its messages. */
function withoutSteps(result: RunResult, error: unknown): RunSummary {
  return {
    headline: "The steps could not be derived from this trace",
    verdict: "unknown",
    kind: "none",
    definitions: [],
    steps: [],
    focus: -1,
    course: undefined,
    remarks: remarkLines(remarksOf(result), false),
    notes: [{ term: "Cause", text: errorMessage(error) }],
    units: {},
  };
}

/** The headline on the page. For a run that passed, its facts replace the headline, if it has any. */
export function shownHeadline({ kind, verdict, facts, headline }: Omit<RunSummary, "remarks" | "notes" | "units">) {
  const isPass = kind === "none" && verdict !== "unknown";
  return (isPass && facts?.text) || headline;
}

/**
 * Each metric's unit, guessed from the event field that it measures. A plural such as `records` is taken as the
 * unit.
 */
function unitsOf(protocol: ReturnType<typeof protocolOf>): RunSummary["units"] {
  return Object.fromEntries(
    Object.entries(protocol?.metrics ?? {}).flatMap(([name, { field = "" }]) =>
      /^[a-z]+s$/.test(field) ? [[name, field]] : [],
    ),
  );
}

/**
 * The notes on the scenario. With a description by its author: the options and that description. Otherwise: nothing for
 * a `violation` or a `level`, the options, workload and network for a `metric`, and only the options for the rest.
 */
function scenarioNotes(source: string, kind: RunSummary["kind"]): RunSummary["notes"] {
  const { description, options, workload, network } = mappingOf(plainData(source));
  const { mutant: _, ...others } = mappingOf(options);
  // A hunt's description only repeats the failure.
  if (typeof description === "string" && !isGeneratedDescription(description)) {
    return [...settingNotes({ Options: others }), { term: "Scenario", text: description }];
  }

  if (kind === "violation" || kind === "level") return [];
  return settingNotes({ Options: others, ...(kind === "metric" && { Workload: workload, Network: network }) });
}

function settingNotes(settings: { readonly [term: string]: unknown }): RunSummary["notes"] {
  return Object.entries(settings).flatMap(([term, fields]) => {
    const texts = Object.entries(mappingOf(fields)).map(([name, value]) => `${name}: ${settingText(value)}`);
    return texts.length === 0 ? [] : [{ term, text: listText(texts, ", ", MOST_SETTINGS) }];
  });
}

function settingText(value: unknown): string {
  const text = flowText(value);
  return text.length <= MOST_LETTERS ? text : formatValue(value, MOST_LETTERS);
}
