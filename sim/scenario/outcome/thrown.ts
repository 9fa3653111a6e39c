/**
 * Formats a failed or unknown verdict as the message of an exception, for a test runner to show. The message is a
 * series of titled sections, such as "Faults" and "Last log lines". Empty sections are left out.
 *
 * In a run of services, a *story* is the diagnosis of a failure, as a list of steps. Its `pattern` is set if it matches
 * a known kind of bug. An *account* replaces the story for a real cluster whose calls are not decoded. A *stall* has
 * the story of requests that hang or keep failing.
 */
import { STACKS, stackLines } from "../services/describe.ts";
import { accountLines } from "../../explain/cluster/words.ts";
import { storyCode, storyLines } from "../../explain/data/report.ts";
import { formatDuration, formatInstant } from "../../explain/index.ts";
import {
  exitLines,
  frameLines,
  lastLines,
  longerRunLines,
  programErrorLines,
  RELATED_LOGS,
  relatedLines,
  PRINTED,
  printedLines,
  storyFor,
  DOWN,
  downLines,
} from "../services/describe.ts";
import { targetsOf, type FaultResult, type RunResult } from "../../result/result.ts";

export interface Described {
  readonly message: string;
  /** The user's stack, with absolute paths, which test runners turn into links and excerpts. */
  readonly frames: readonly string[];
}

const MAX_FAULTS = 12;
const MAX_ERRORS = 3;

/** One line for each fault that took effect, up to `MAX_FAULTS`. */
function faultLines(faults: readonly FaultResult[]): string[] {
  // `did` is false for a fault that matched no node or changed nothing.
  const injected = faults.filter(({ did }) => did);
  const lines = injected.slice(0, MAX_FAULTS).map(({ fault, nodes, to, fromNs, untilNs }) => {
    const length = untilNs === null || untilNs === fromNs ? "" : ` for ${formatDuration(untilNs - fromNs)}`;
    return `  ${formatInstant(fromNs).padStart(8)}  ${fault} ${targetsOf({ nodes, to })}${length}`;
  });
  return injected.length > MAX_FAULTS ? [...lines, `  … and ${injected.length - MAX_FAULTS} more`] : lines;
}

/** One text with the title and the lines, or none if there are no lines. */
const section = (title: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : [[`${title}:`, ...lines].join("\n")];

/** The lines that a hunt shows below the message of the failure with this name. */
export function detailLines({ services, faults }: RunResult, name: string): string[] {
  const failure = services?.failures.find((candidate) => candidate.name === name);
  const account = services?.account?.name === name ? services.account : undefined;
  const story = services && storyFor(services, name);
  const steps = story?.steps ?? [];

  // A story with a change of leader is that of a cluster too. A cluster's last log lines are rarely about the failure.
  const isOfCluster = account !== undefined || steps.some(({ type }) => type === "leader");
  const showsLastLogs = failure !== undefined && failure.story?.pattern === undefined && !isOfCluster;

  // An account shows the faults itself. So does a failover's story, which is enough if there are at most two.
  const omitsFaults = account !== undefined || (isOfCluster && faults.length <= 2);

  const sections = [
    ...section("Code", storyCode(story)),
    ...section("What happened", account === undefined ? [] : accountLines(account)),
    ...section(STACKS, stackLines(services)),
    ...section(DOWN, downLines(failure)),
    ...section("Faults", omitsFaults ? [] : faultLines(faults)),
    ...section("Errors inside programs", services === undefined ? [] : programErrorLines(services, MAX_ERRORS)),
    ...section(RELATED_LOGS, relatedLines(failure)),
    ...section("Last log lines", showsLastLogs ? lastLines(failure) : []),
  ];
  return [
    // `frameLines` indents by four spaces, and these lines by two.
    ...frameLines(failure?.stack ?? "").map((frame) => frame.slice(2)),
    ...(story === undefined ? [] : storyLines(story)),
    ...longerRunLines(services),
    ...sections.flatMap((text) => text.split("\n")),
  ];
}

/**
 * The exception for a run's verdict. `command` repeats the run, `folder` is what the paths of stacks are relative to,
 * and `origin` is a sentence on how the scenario was found.
 */
export function describeFailure(result: RunResult, command: string, folder: string, origin?: string): Described {
  const { services, verdict, expectations, warnings = [] } = result;
  const [failure] = services?.failures ?? [];
  const reasons = expectations
    .filter((expectation) => expectation.verdict === verdict)
    .map(({ name, detail }) => `${name}: ${detail}`);
  const headline = verdict === "fail" ? reasons.join("\n") : `The verdict is unknown. ${reasons.join("\n")}`;

  const faults = faultLines(result.faults);
  const story = (services?.stall ?? failure)?.story;
  const where = failure && `The test failed in ${failure.name} at ${formatInstant(failure.atNs)}.`;
  const noFaultNote = faults.length === 0 ? "No fault was injected." : undefined;

  const parts = [
    failure?.message.trimEnd() ?? headline,
    [where, origin, noFaultNote].filter(Boolean).join(" "),
    ...(story === undefined ? [] : [storyLines(story).join("\n")]),
    ...longerRunLines(services),
    ...section("What happened", services?.account === undefined ? [] : accountLines(services.account)),
    ...section(DOWN, downLines(failure)),
    ...section("Faults", faults),
    ...section("Errors inside programs", services === undefined ? [] : programErrorLines(services)),
    ...section(RELATED_LOGS, relatedLines(failure)),
    ...section("Last log lines", failure === undefined ? [] : lastLines(failure)),
    ...section(PRINTED, services === undefined ? [] : printedLines(services)),
    ...section("Process exits", services === undefined ? [] : exitLines(services)),
    ...section(
      "Warnings",
      warnings.map((warning) => `  ${warning}`),
    ),
    ...section("Repeat it with", [`  ${command}`]),
  ];

  const message = parts.filter((part) => part !== "").join("\n\n");
  return { message, frames: userFrames(failure?.stack ?? "", folder) };
}

/** The frames of a stack that are outside `node_modules`, with `folder` before their paths. */
function userFrames(stack: string, folder: string): string[] {
  return stack
    .split("\n")
    .filter((frame) => frame !== "" && !frame.includes("node_modules/"))
    .map((frame) => frame.replace(/^( *at (?:.*? \()?)/, (start) => `${start}${folder}/`));
}
