/** The warnings of a run of services. */
import { byCount, countOf, formatInstant, listOf } from "../../explain/index.ts";
import type { TimedNote } from "../../world/node/supervisor.ts";
import { warningsOfRecords } from "./assertions.ts";
import { summaryOf } from "./error-summary.ts";
import { notesOf, type ServicesFacts } from "./facts.ts";
import { exitText, failedRestartText } from "./findings.ts";
import { adviceOnPorts, defaultsThatMattered } from "./programs.ts";
import { commonErrors } from "./test-calls.ts";
import { warningsOfCommands } from "./test-commands.ts";

const MAX_WARNINGS = 3;

/** Whether the test got going, and nothing failed that a slow start or a wrong port could explain. */
function hasStartedWell({ notes, calls }: ServicesFacts): boolean {
  const passed = notesOf(notes, "passed").map(({ stage }) => stage);
  const hasEarlyError = calls.all.some(({ outcome, untilNs }) => outcome === "error" && untilNs < calls.firstFaultNs);
  const isServed = calls.all.length > 0 ? calls.all.some(({ outcome }) => outcome === "ok") : passed.includes("check");
  const hasFailed = notesOf(notes, "failed").some(({ stage, atNs }) => stage !== "check" && atNs < calls.firstFaultNs);
  const failsCheck =
    calls.firstFaultNs === Infinity && !passed.includes("check") && notesOf(notes, "failed").length > 0;
  return passed.includes("setup") && isServed && !hasEarlyError && !hasFailed && !failsCheck;
}

/** A healthy server may start slowly, and its peers may probe a port that it opens only now and then. */
function withoutHarmless(run: ServicesFacts): readonly TimedNote[] {
  if (!hasStartedWell(run)) return run.notes;
  return run.notes.filter((note) => {
    if (note.type === "refusedPort") return note.ports.includes(note.port);
    return note.type !== "listenedLate" && !(note.type === "unready" && run.traffic.listeners.has(note.node));
  });
}

function warningsOfStartup(notes: readonly TimedNote[]): string[] {
  const unready = notesOf(notes, "unready");
  // The verdict names a job or a health check that kept the other services from starting.
  const isBlocked = notes.some(({ type }) => ["failedJob", "unfinishedJob", "neverHealthy"].includes(type));
  if (unready[0] === undefined || isBlocked) return [];
  const late = listOf(unready.map(({ node }) => node));
  const state = `${late} ${byCount(unready.length, "was", "were")} still down or not listening`;
  if (notes.some((note) => note.type === "loaded" || ("stage" in note && note.stage !== "always")))
    return [`${state} at ${formatInstant(unready[0].atNs)}, so the test stopped waiting`];
  return [`${state} when the run ended. A server must listen on 0.0.0.0. If it starts slowly, increase \`duration\``];
}

export function warningsOf(run: ServicesFacts): string[] {
  const { calls, hasOperations, exits, failedRestarts } = run;
  const notes = withoutHarmless(run);
  const crashes = exits.filter(({ isCrash, node }) => isCrash && !failedRestarts.some((one) => one.node === node));
  const [crash] = crashes;
  const uncaught = notesOf(notes, "uncaught");
  const caught = notesOf(notes, "asserted")[0]?.caught ?? [];
  const early = calls.failMostlyWithoutFault
    ? []
    : commonErrors(calls.all.filter(({ untilNs }) => untilNs < calls.firstFaultNs));
  const earlyCount = early.reduce((sum, { count }) => sum + count, 0);
  // The history has the timeouts of `operations`.
  const hung = hasOperations ? 0 : (notesOf(notes, "unfinished").find(({ stage }) => stage === "client")?.count ?? 0);
  const unsettled = notesOf(notes, "unsettled").map(
    ({ count, place, node, sinceNs }) =>
      `${countOf(count, "promise")} created at ${place} never settled (on ${node}, since ${formatInstant(sinceNs)})`,
  );
  return [
    ...failedRestarts.slice(0, MAX_WARNINGS).map(failedRestartText),
    ...warningsOfStartup(notes),
    ...(crash === undefined
      ? []
      : [`${countOf(crashes.length, "process crash")}; first, ${crash.node} ${exitText(crash)}`]),
    ...uncaught
      .slice(0, 1)
      .map((one) => `the test did not catch ${countOf(uncaught.length, "error")}; first, ${summaryOf(one)}`),
    ...notesOf(notes, "leaderless").map(
      ({ error }) => `\`leader\` never returned an instance${error ? `; last, it threw ${summaryOf(error)}` : ""}`,
    ),
    ...caught
      .slice(0, 1)
      .map((one) => `the test caught ${countOf(caught.length, "failed assertion")}; first, ${summaryOf(one)}`),
    ...early
      .slice(0, 1)
      .map((one) => `${countOf(earlyCount, "call")} failed before any fault; most often, ${summaryOf(one)}`),
    ...(hung === 0 ? [] : [`${countOf(hung, "call")} of \`client\` never returned`]),
    ...notesOf(notes, "failedExec")
      .slice(0, MAX_WARNINGS)
      .map(({ command, node, failure }) => `\`${command}\` on ${node} ${failure}`),
    ...unsettled.slice(0, MAX_WARNINGS),
    ...adviceOnPorts(notes).slice(0, MAX_WARNINGS),
    ...defaultsThatMattered(notes),
    ...warningsOfCommands(run),
    ...warningsOfRecords(notes),
  ];
}
