/**
 * The warnings of a run of services, such as a slow start, a wrong port or an uncaught error. They come mostly from the
 * notes that the supervisor keeps, and do not change the verdict. Each has a subject, by which a hunt recognizes it
 * across runs. A hunt's report counts those that are wrapped in `counted`, and leaves out the `uncounted` ones.
 */
import { sumBy } from "../../data/sum.ts";
import { byCount, countOf, formatInstant, listOf } from "../../explain/index.ts";
import { remark, type Remark, type Worded } from "../../explain/remarks/remark.ts";
import type { UserError } from "../../runtime/process.ts";
import { DEFAULT_DATE } from "../../scenario/services/date.ts";
import { commandsOf } from "../../scenario/services/test-commands.ts";
import { parseTrigger } from "../../scenario/services/triggers.ts";
import type { TimedNote } from "../../world/node/supervisor.ts";
import { failedActionKey } from "../hunt/actions.ts";
import { unmatchedPatterns } from "../state/verdict.ts";
import { warningsOfRecords } from "./assertions.ts";
import { summaryOf } from "./error-summary.ts";
import { notesOf, serviceName, type ServicesFacts } from "./facts.ts";
import { exitText, failedRestartText } from "./findings.ts";
import { adviceOnPorts, defaultsThatMattered } from "./programs.ts";
import { exitsBeforeTest } from "./quiet-exits.ts";
import { commonErrors, type Call, type TestCalls } from "./test-calls.ts";
import { hasContact, isSuite, warningsOfCommands } from "./test-commands.ts";

const MAX_WARNINGS = 3;

/**
 * The calls that ended before the first fault. A final read is left out if one of its attempts succeeded: final reads
 * are sent all at once, so even a healthy store may need retries.
 */
const earlyCalls = ({ all: calls, firstFaultNs }: TestCalls): Call[] =>
  calls.filter(({ untilNs, isServedInTheEnd }) => untilNs < firstFaultNs && !isServedInTheEnd);

/** Whether the test got going, and nothing failed that a slow start or a wrong port could explain. */
function hasStartedWell({ notes, calls }: ServicesFacts): boolean {
  const passed = notesOf(notes, "passed").map(({ stage }) => stage);
  const hasEarlyError = earlyCalls(calls).some(({ outcome }) => outcome === "error");
  const isServed = calls.all.length > 0 ? calls.all.some(({ outcome }) => outcome === "ok") : passed.includes("check");
  const hasFailed = notesOf(notes, "failed").some(({ stage, atNs }) => stage !== "check" && atNs < calls.firstFaultNs);
  const failsCheckWithoutFault =
    calls.firstFaultNs === Infinity && !passed.includes("check") && notesOf(notes, "failed").length > 0;
  return passed.includes("setup") && isServed && !hasEarlyError && !hasFailed && !failsCheckWithoutFault;
}

/** The notes, without those on a slow start or a refused port if the test went well. A healthy server may have both. */
function withoutHarmless(run: ServicesFacts): readonly TimedNote[] {
  if (!hasStartedWell(run)) return run.notes;
  return run.notes.filter((note) => {
    // `port` is the refused port, and `ports` are those that the program listens on. If it is among them, the program
    // is bound to the loopback interface only, which is worth a warning.
    if (note.type === "refusedPort") return note.ports.includes(note.port);
    // A worker that shares a module with a server is expected to listen, but never does. It only connects to others.
    if (note.type === "unready") return !run.traffic.listeners.has(note.node) && !run.traffic.isOnlyClient(note.node);
    return note.type !== "listenedLate";
  });
}

function warningsOfStartup(run: ServicesFacts, notes: readonly TimedNote[]): Worded[] {
  const unready = notesOf(notes, "unready");
  // The verdict names a job or a health check that kept the other services from starting.
  const isBlocked = notes.some(({ type }) => ["failedJob", "unfinishedJob", "neverHealthy"].includes(type));
  if (unready[0] === undefined || isBlocked) return [];

  const late = listOf(unready.map(({ node }) => node));
  const state = `${late} ${byCount(unready.length, "was", "were")} still down or not listening`;
  const services = [...new Set(unready.map(({ node }) => serviceName(run, node)))].sort().join();
  // If the test went ahead, the services were only late. Otherwise it was still waiting when the run ended.
  if (notes.some((note) => note.type === "loaded" || ("stage" in note && note.stage !== "always"))) {
    return named(`late ${services}`, [`${state} at ${formatInstant(unready[0].atNs)}, so the test stopped waiting`]);
  }
  return named(`unready ${services}`, [
    `${state} when the run ended. A server must listen on 0.0.0.0. If it starts slowly, increase \`duration\``,
  ]);
}

/**
 * Warns of `client` commands that failed after a fault although the services answered them. An exit code does not tell
 * a failed assertion from an outage, but the traffic does.
 */
function wrongAnswers({ notes, calls }: ServicesFacts): string[] {
  const errors = notesOf(notes, "commandEnded").flatMap(({ stage, startedNs: fromNs, atNs: untilNs, ...command }) => {
    const isAfterFault = fromNs >= calls.firstFaultNs && !calls.isDisturbed({ fromNs, untilNs });
    // An added call is one beyond the workload, made to wait for a recovery.
    const isAdded = calls.all.some((call) => call.isAdded && call.fromNs <= fromNs);
    const wasServedAfterFault = stage === "client" && command.wasServed && isAfterFault;
    return wasServedAfterFault && !isAdded ? (command.error ?? []) : [];
  });
  const what = `${countOf(errors.length, "call")} failed after a fault had ended, without any server error`;
  return firstOf(errors, (error) => `${what}; first, ${summaryOf(error)}`);
}

/** How OpenSSL, Go, Java, rustls and the libraries for JSON Web Tokens reject a date in the future. */
export const FUTURE_DATE = /not.?yet.?valid|not.?valid.?yet|used before issued|jwt not active/i;

function futureDates({ hasLoggedFutureDate, calls, failures, scenario }: ServicesFacts): string[] {
  const hasThrown = [...failures, ...commonErrors(calls.all)].some(({ message }) => FUTURE_DATE.test(message));
  if (!hasLoggedFutureDate && !hasThrown) return [];
  const date = scenario.deployment?.date ?? DEFAULT_DATE;
  return [`a certificate or token was not yet valid. The run starts on ${date}; for a newer one, set \`date: today\``];
}

/**
 * Suggests `date: today` if a test of commands reached a service, and failed before any fault. Its fixtures may be
 * too new.
 */
function defaultDate(run: ServicesFacts): string[] {
  const { deployment } = run.scenario;
  if (commandsOf(deployment) === undefined || deployment?.date !== undefined || futureDates(run).length > 0) return [];
  // A suite that has passed once accepts the date.
  if (isSuite(run) && run.calls.all.some(({ outcome }) => outcome === "ok")) return [];
  if (!hasContact(run) || !run.failures.some(({ atNs }) => atNs < run.calls.firstFaultNs)) return [];
  return [`the simulated date is ${DEFAULT_DATE}. If the test passes outside Splitbrain, try \`date: today\``];
}

/** Warns that TLS hides statements, if a fault waits for a statement or the run has a failure to explain. */
function hiddenStatements(run: ServicesFacts): string[] {
  const endpoints = run.notesOf("encrypted").map(({ node, port }) => `${serviceName(run, node)}:${port}`);
  const hasStatementTrigger = run.scenario.world.faults.some(
    ({ start }) => start.type === "when" && parseTrigger(start.event),
  );
  if (endpoints.length === 0 || (!hasStatementTrigger && run.failures.length === 0)) return [];
  const effect = "so reports cannot show their statements, and no fault can wait for one";
  return [
    `connections to ${listOf([...new Set(endpoints)])} use TLS, ${effect}. Turn it off in the client to see them`,
  ];
}

/** The text for the first item, as a list of none or one. */
const firstOf = <Item>(items: readonly Item[], textOf: (item: Item) => string): string[] =>
  items.slice(0, 1).map(textOf);
const named = (subject: string, texts: readonly string[]): Worded[] => texts.map((text) => ({ subject, text }));
/** For warnings that a hunt expects, or counts in another way. */
const uncounted = (warnings: readonly Worded[]): Remark[] =>
  warnings.slice(0, MAX_WARNINGS).map(({ subject, text }) => remark("services.summary", subject, text));
const counted = (warnings: readonly Worded[]): Remark[] =>
  warnings.slice(0, MAX_WARNINGS).map(({ subject, text }) => remark("services.warning", subject, text));

function warningsOfTest({ notes, calls, hasOperations, callNoun, caught }: ServicesFacts): Remark[] {
  const uncaught = notesOf(notes, "uncaught");
  const earlyCallsToReport = calls.failMostlyWithoutFault ? [] : earlyCalls(calls);
  const early = commonErrors(earlyCallsToReport);
  const earlyCount = sumBy(early, ({ count }) => count);
  // The history has the timeouts of `operations`.
  const hung = hasOperations ? 0 : (notesOf(notes, "unfinished").find(({ stage }) => stage === "client")?.count ?? 0);
  const leaderless = notesOf(notes, "leaderless").map(
    ({ error }) => `\`leader\` never returned an instance${error ? `; last, it threw ${summaryOf(error)}` : ""}`,
  );
  const about = (errors: readonly UserError[], start: string) =>
    firstOf(errors, (error) => `${start}, ${summaryOf(error)}`);
  const uncaughtTexts = about(uncaught, `the test did not catch ${countOf(uncaught.length, "error")}; first`);
  const caughtTexts = about(caught, `the test caught ${countOf(caught.length, "failed assertion")}; first`);
  const earlyTexts = about(early, `${countOf(earlyCount, callNoun)} failed before any fault; most often`);
  const failedActions = notesOf(notes, "action").flatMap(({ name, failure: message }) => {
    const texts = message ? [`\`actions.${name}\` ${summaryOf({ message, stack: "" })}`] : [];
    return counted(named(failedActionKey(name), texts));
  });

  return [
    ...counted(named("uncaught", uncaughtTexts)),
    ...counted(named("leaderless", leaderless)),
    ...failedActions,
    ...uncounted(named("caught", caughtTexts)),
    ...counted(named("early calls", earlyTexts)),
    ...counted(named("hung calls", hung === 0 ? [] : [`${countOf(hung, "call")} of \`client\` never returned`])),
  ];
}

function warningsOfPorts(run: ServicesFacts, notes: readonly TimedNote[]): Worded[] {
  const subjectOf = (note: TimedNote): string => {
    if (note.type === "unknownHost") return `${note.type} ${note.host}`;
    const isLoopback = note.type === "refusedPort" && note.ports.includes(note.port);
    return `${isLoopback ? "loopback" : note.type} ${serviceName(run, note.node)}`;
  };
  return notes.flatMap((note) => adviceOnPorts([note]).map((text) => ({ subject: subjectOf(note), text })));
}

export function warningsOf(run: ServicesFacts): Remark[] {
  const { calls, exits, failedRestarts } = run;
  const notes = withoutHarmless(run);
  const crashes = exits.filter(({ isCrash, node }) => isCrash && !failedRestarts.some((exit) => exit.node === node));
  const crashed = countOf(crashes.length, "process crash");
  const unsettled = notesOf(notes, "unsettled").map(({ count, place, node, sinceNs }) => ({
    subject: `unsettled ${place}`,
    text: `${countOf(count, "promise")} created at ${place} never settled (on ${node}, since ${formatInstant(sinceNs)})`,
  }));
  const restarts = failedRestarts.map((exit) => ({
    subject: `restart ${serviceName(run, exit.node)}`,
    text: failedRestartText(exit),
  }));
  const execs = notesOf(notes, "failedExec").map(({ command, node, failure }) => ({
    subject: `exec ${serviceName(run, node)} ${command}`,
    text: `\`${command}\` on ${node} ${failure}`,
  }));
  const firstCrash = firstOf(crashes, (exit) => `${crashed}; first, ${exit.node} ${exitText(exit)}`);

  const childless = firstOf(
    notesOf(notes, "childless"),
    ({ node }) => `\`killChild\` found no worker process on ${node}`,
  );

  const isUnhealthyByFault = ({ type, atNs }: TimedNote): boolean =>
    type === "unhealthy" && atNs >= calls.firstFaultNs && !calls.isCalmAt(atNs);
  const unexpected = notes.filter((note) => !isUnhealthyByFault(note));
  return [
    ...uncounted(restarts),
    ...counted(named("future date", futureDates(run))),
    ...counted(warningsOfStartup(run, notes)),
    ...counted(named("default date", defaultDate(run))),
    ...uncounted(named("crashes", firstCrash)),
    ...counted(exitsBeforeTest(run)),
    ...warningsOfTest(run),
    ...counted(named("wrong answers", wrongAnswers(run))),
    ...counted(execs),
    ...counted(named("encrypted", hiddenStatements(run))),
    ...uncounted(unsettled),
    ...counted(unmatchedPatterns(run)),
    ...uncounted(named("childless", childless)),
    ...counted(warningsOfPorts(run, unexpected)),
    ...uncounted(warningsOfPorts(run, notes.filter(isUnhealthyByFault))),
    ...counted(named("durable defaults", defaultsThatMattered(notes))),
    ...counted(warningsOfCommands(run)),
    ...counted(named("records", warningsOfRecords(notes))),
  ];
}
