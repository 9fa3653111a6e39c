/**
 * Formats a test's failures and the exits of processes as lines of text, for the command line and for the library's
 * errors. A `…Lines` function returns no lines if it has nothing to report.
 *
 * A *story* is the diagnosis of a failure, as a list of steps. A real cluster whose calls are not decoded has an
 * *account* of its events instead. A *stall* is a period in which requests hang or keep failing, and has a story too.
 * The constants that hold a phrase, such as `DOWN`, are the titles of sections.
 */
import { addTo } from "../../data/maps.ts";
import { withoutLogStamps } from "../../explain/free-text.ts";
import { accountLines } from "../../explain/cluster/words.ts";
import { storyCode, storyLines } from "../../explain/data/report.ts";
import type { DataStory } from "../../explain/data/story.ts";
import { longerRunText } from "../../explain/data/stuck-words.ts";
import { countOf, formatCount, formatInstant } from "../../explain/index.ts";
import { errorText } from "../../runtime/program-error.ts";
import { RECOVERS } from "./config.ts";
import type { LogLine, ProcessExitResult, ServicesResult, TestFailure } from "../../result/services.ts";

const MAX_FRAMES = 6;
const MAX_EXITS = 10;
const MAX_ERRORS = 5;

/** Removes colour codes and control characters other than newlines and tabs, so no program controls the terminal. */
export const plainText = (text: string): string => text.replace(/(?![\n\t\r])\p{Cc}\[[\d;]*m|(?![\n\t])\p{Cc}/gu, "");

const indented = (text: string, indent: string): string[] =>
  plainText(text)
    .split("\n")
    .map((line) => (indent + line).trimEnd());

/** Packages' frames are left out, unless there are no others. */
export function frameLines(stack: string): string[] {
  const frames = stack.split("\n").flatMap((frame) => frame.trim() || []);
  const userFrames = frames.filter((frame) => !frame.includes("node_modules/"));
  return (userFrames.length > 0 ? userFrames : frames).slice(0, MAX_FRAMES).map((frame) => `    ${frame}`);
}

/** By the check that recovered in a longer run: the setting that would give it that much time. */
const SETTING_TO_RAISE = { check: "`duration` but not `workload.until`", recovers: "`within` of `recovers`" };

/** What a longer run showed, with advice if the system recovered in it. */
export function longerRunLines(result: ServicesResult | undefined): string[] {
  const longer = result?.longerRun;
  if (longer === undefined) return [];
  const advice = `If so slow a recovery is acceptable, raise ${SETTING_TO_RAISE[longer.name]}.`;
  return [longerRunText(longer), ...(longer.recoveredNs === undefined ? [] : [advice])];
}

const errorLines = (failure: TestFailure): string[] => [
  ...indented(failure.message.trimEnd(), "  "),
  ...frameLines(failure.stack),
];

/** Log lines in columns: the time, the node and the text. */
export function logLines({ logs }: Pick<TestFailure, "logs">): string[] {
  const width = Math.max(...logs.map(({ node }) => node.length));
  return logs.flatMap(({ node, atNs, text }) => {
    const prefix = `  ${formatInstant(atNs).padStart(8)}  ${node.padEnd(width)}  `;
    return text.split("\n").map((line, at) => (at === 0 ? prefix : " ".repeat(prefix.length)) + line);
  });
}

export const DOWN = "Down at the failure";

export const downLines = (failure: TestFailure | undefined): string[] =>
  (failure?.down ?? []).map(({ node, sinceNs }) => `  ${node}, since ${formatInstant(sinceNs)}`);

export const STACKS = "Where the cluster is stuck";

export const stackLines = (result: ServicesResult | undefined): string[] =>
  (result?.stacks ?? []).flatMap(({ node, atNs, count, call, stack }) => [
    plainText(`  ${node} at ${formatInstant(atNs)}: ${countOf(count, "thread")}${call ? ` in ${call}` : ""}`),
    ...frameLines(plainText(stack)),
  ]);

export const RELATED_LOGS = "Logged during these steps";

export const relatedLines = (failure: TestFailure | undefined): string[] =>
  logLines({ logs: failure?.relatedLogs ?? [] });

/** A failure's last log lines, without those that `relatedLines` has. Of a repeated line, only the last is kept. */
export function lastLines({ logs, relatedLogs = [], story }: TestFailure): string[] {
  // Earlier lines are mostly banners from the start.
  const fromNs = story?.steps[0]?.timeNs ?? 0;
  const isShown = ({ node, atNs, text }: LogLine): boolean =>
    relatedLogs.some((related) => related.node === node && related.atNs === atNs && related.text === text);
  const isRepeated = ({ node, text }: LogLine, at: number): boolean => {
    const next = logs.slice(at + 1).find((later) => later.node === node);
    return next !== undefined && withoutLogStamps(next.text) === withoutLogStamps(text);
  };

  return logLines({ logs: logs.filter((line, at) => line.atNs >= fromNs && !isShown(line) && !isRepeated(line, at)) });
}

export const PRINTED = "Logged while the calls failed";

/** The run's log lines, unless a crash or a failure with its own lines already explains the result. */
export function printedLines({ logs = [], failures, exits }: ServicesResult): string[] {
  const isExplained = exits.some(({ isCrash }) => isCrash);
  return isExplained || failures.some((failure) => failure.logs.length > 0) ? [] : logLines({ logs });
}

/** Exits with the same cause share one stack. */
export function exitLines({ exits }: ServicesResult): string[] {
  const groups = new Map<string, ProcessExitResult[]>();
  for (const exit of exits) {
    const key = `${exit.node}\n${withoutLogStamps(exit.message)}\n${exit.stack}`;
    addTo(groups, key, exit);
  }

  const lines = [...groups.values()].slice(0, MAX_EXITS).flatMap((group) => {
    const { node, message, stack } = group[0] as ProcessExitResult;
    const times = group.slice(0, 3).map(({ atNs }) => formatInstant(atNs));
    const more = group.length > times.length ? ` and ${countOf(group.length - times.length, "more time")}` : "";
    return [...indented(`At ${times.join(", ")}${more}: ${node} ${message}`, "  "), ...frameLines(stack)];
  });
  return groups.size > MAX_EXITS ? [...lines, `  … and ${formatCount(groups.size - MAX_EXITS)} more`] : lines;
}

/**
 * The errors inside programs. An error gets its stack only if it is a bug, if it occurred without a fault to excuse it
 * (`defects` counts those times), or if it is the first error of a failed run.
 */
export function programErrorLines({ programErrors = [], failures }: ServicesResult, limit = MAX_EXITS): string[] {
  // An exception that ended its process is left to `exitLines`.
  const errors = programErrors.filter(({ kind, isExit }) => !(isExit && kind === "exception"));
  const lines = errors.slice(0, limit).flatMap(({ node, atNs, kind, message, place, stack, count, defects }, at) => {
    const times = count === 1 ? "" : ` and ${countOf(count - 1, "more time")}`;
    const mayExplainFailure = at === 0 && failures.length > 0;
    const hasStack = defects > 0 || kind === "bug" || mayExplainFailure;
    const prefix = kind === "thread" ? "a thread died of " : "";
    const what = prefix + (hasStack ? message : errorText({ message, ...(place && { place }) }));
    return [
      ...indented(`At ${formatInstant(atNs)}${times}: ${node}: ${what}`, "  "),
      ...frameLines(hasStack ? stack : ""),
    ];
  });
  return errors.length > limit ? [...lines, `  … and ${formatCount(errors.length - limit)} more`] : lines;
}

/**
 * The story of the failure or stall with this name. `recovers`, the check that calls succeed again after the last
 * fault, falls back to the story of the first failure.
 */
export function storyFor({ failures, stall }: ServicesResult, name: string): DataStory | undefined {
  const candidates = stall ? [...failures, stall] : failures;
  const named = candidates.find((failure) => failure.name === name);
  const fallback = name === RECOVERS ? failures[0] : undefined;
  return (named ?? fallback)?.story;
}

export const failedCallLines = ({ errors }: ServicesResult): string[] =>
  errors.slice(0, MAX_ERRORS).map(({ message, count }) => `  ${formatCount(count)} × ${message}`);

/** The sections of the report on services, in order. Some may have no lines. */
export function servicesSections(result: ServicesResult | undefined): [title: string, lines: string[]][] {
  if (result === undefined) return [];
  const { failures, account } = result;
  const story = (result.stall ?? failures[0])?.story;
  return [
    ...failures.map((failure): [string, string[]] => [`Failure in ${failure.name}`, errorLines(failure)]),
    [DOWN, downLines(failures[0])],
    [
      "Cause",
      [...(story === undefined ? [] : storyLines(story)), ...longerRunLines(result)].map((line) => `  ${line}`),
    ],
    ["Code", storyCode(story)],
    ["What happened", account === undefined ? [] : accountLines(account)],
    [STACKS, stackLines(result)],
    ["Errors inside programs", programErrorLines(result)],
    [RELATED_LOGS, relatedLines(failures[0])],
    ["Last log lines", failures.slice(0, 1).flatMap(lastLines)],
    [PRINTED, printedLines(result)],
    ["Process exits", exitLines(result)],
  ];
}
