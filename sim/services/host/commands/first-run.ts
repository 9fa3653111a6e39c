/**
 * Derives `duration`, `workload.until` and `workload.think` for a scenario that runs a project's suite and has no
 * `duration`. It runs the suite once without faults, and scales the settings to how long that call took.
 */
import { shorten } from "../../../text/shorten.ts";
import { interruptibly } from "../../../guests/programs/interrupts.ts";
import { ms, seconds } from "../../../kernel/time.ts";
import { withoutFaults } from "../../../run/rerun.ts";
import type { ProcessNote } from "../../../runtime/process.ts";
import { inputError } from "../../../scenario/reading/diagnostics.ts";
import { ScenarioDocument } from "../../../scenario/reading/document.ts";
import type { Override } from "../../../scenario/reading/overrides.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import { plainText } from "../../../scenario/services/describe.ts";
import { commandsOf } from "../../../scenario/services/test-commands.ts";
import { formatDuration } from "../../../scenario/values/quantities.ts";
import type { Annotation, TraceSink } from "../../../trace/event.ts";
import { realTimeOf } from "./calls.ts";
import { probe } from "../../../run/probe.ts";
import { OBSERVERS } from "../../../observe/index.ts";
import type { RunOptions } from "../../../run/options.ts";

/** The duration of the measuring run, how many steps it advances at a time, and how much output an error quotes. */
const LIMIT_NS = seconds(600);
const STEPS = 20;
const QUOTED = { lines: 2, length: 160 };
/**
 * The workload, and the time after it (`END`), each last as long as this many calls, and at least `leastNs`. The time
 * after it must fit a call that is still in flight, the final run of the suite, and its retries.
 */
const WORKLOAD = { calls: 3, leastNs: seconds(5) };
const END = { calls: 4, leastNs: seconds(5) };
/** Lower limits on the pace of calls. Without them, a fast suite would start hundreds of times in a run. */
const PACE_NS = { leastPeriod: ms(500), leastPause: ms(100) };

/** Rounds up to 100 ms. */
const durationSetting = (path: string, ns: number): Override => ({
  path,
  value: formatDuration(Math.ceil(ns / 1e8) * 1e8),
});

/** Whether the measurement ends with this note: the first call has ended, or a job or another command has failed. */
function isDecisive(note: ProcessNote): boolean {
  if (note.type === "failedJob") return true;
  return note.type === "commandEnded" && (note.stage === "client" || note.error !== undefined);
}

/** Keeps the end of the test's output in `lines`. */
function outputSink({ world }: Scenario, lines: string[]): TraceSink {
  const annotation = (entry: Annotation): void => {
    if (entry.type !== "log" || entry.level !== "info") return;
    const isFromService = entry.node < world.nodes.length;
    if (isFromService || entry.text.trim() === "") return;

    const line = shorten(plainText(entry.text).trim(), QUOTED.length);
    if (line === lines.at(-1)) return;
    lines.push(line);
    if (lines.length > QUOTED.lines) lines.shift();
  };
  return { event() {}, annotation, takesAnnotations: "lines" };
}

/**
 * The first call's virtual time, and an estimate of its time on a real machine. Both are 0 if the services never became
 * ready, which the actual run then reports.
 */
function timeOfFirstCall(scenario: Scenario): { callNs: number; realNs: number } {
  const lines: string[] = [];
  const options: RunOptions = { purpose: "search", sinks: [outputSink(scenario, lines)] };
  return probe(withoutFaults(scenario), OBSERVERS, options, (run) => {
    const { supervisor } = run.world;
    interruptibly(() => {
      while (!supervisor.notes.some(isDecisive)) {
        if (!run.advance(STEPS)) break;
      }
    });

    const ended = supervisor.notes.find(isDecisive);
    if (ended?.type === "commandEnded") {
      return { callNs: ended.atNs - ended.startedNs, realNs: realTimeOf(ended.systemCalls ?? 0) };
    }
    const hasLoaded = supervisor.notes.some(({ type }) => type === "loaded");
    if (ended !== undefined || !hasLoaded) return { callNs: 0, realNs: 0 };

    const output = lines.length === 0 ? "" : `. Its last output was “${lines.join(" ")}”`;
    const message = `the test did not end within ${formatDuration(LIMIT_NS)} of virtual time, without faults${output}`;
    throw inputError(scenario.file, message, "set `duration`, and see what it waits for with `--log-level info`");
  });
}

/**
 * The settings to add; none unless the scenario runs a suite and has no `duration`. `parse` rereads it with
 * overrides.
 */
export function measuredSettings(scenario: Scenario, parse: (overrides: readonly Override[]) => Scenario): Override[] {
  const test = commandsOf(scenario.deployment);
  if (test?.client === undefined || scenario.experiment !== undefined) return [];

  // The file as the user wrote it, before any random faults were generated.
  const written = scenario.random?.undrawn ?? scenario.written ?? scenario.source;
  const { yaml } = new ScenarioDocument(written, scenario.file);
  const workloadHas = (key: string): boolean => yaml.hasIn(["workload", key]);
  if (yaml.has("duration") || workloadHas("script")) return [];
  // Apply this to a Compose project only if it has none of these keys, which may rely on the default duration.
  const usesOnlyDefaults = test.check === undefined && !["workload", "faults", "expect"].some((key) => yaml.has(key));
  const runsProjectSuite = test.service !== undefined || (yaml.has("compose") && usesOnlyDefaults);
  if (!runsProjectSuite) return [];

  const { callNs, realNs } = timeOfFirstCall(parse([durationSetting("duration", LIMIT_NS)]));
  const { faults, duration, workload } = scenario.world;
  // The scenario's faults were validated against the default duration, so the workload must last that long.
  const faultsNs = faults.length > 0 ? duration : 0;
  const neededNs = workload.from + Math.max(WORKLOAD.leastNs, WORKLOAD.calls * callNs, faultsNs);
  const untilNs = workloadHas("until") ? workload.until : neededNs;

  // Calls are paced as on a real machine, but at least `WORKLOAD.calls` must fit in the workload.
  // A pause also precedes the first call.
  const longestNs = (untilNs - workload.from) / (WORKLOAD.calls + 1);
  const periodNs = Math.max(PACE_NS.leastPeriod, Math.min(realNs, longestNs));
  return [
    durationSetting("duration", Math.max(untilNs, faultsNs) + Math.max(END.leastNs, END.calls * callNs)),
    ...(workloadHas("until") ? [] : [durationSetting("workload.until", untilNs)]),
    ...(test.isPaced ? [] : [durationSetting("workload.think", Math.max(PACE_NS.leastPause, periodNs - callNs))]),
  ];
}
