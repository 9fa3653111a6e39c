/**
 * Chooses where `debug` stops a run, and reports that. Without `--at`, the scenario first runs to its end, to find its
 * failure. A second run then stops there, or earlier for a debugger.
 */
import { formatInstant } from "../../explain/index.ts";
import { exitText } from "../../services/verdict/findings.ts";
import type { RunResult } from "../../result/result.ts";
import { RECOVERS } from "../../scenario/services/config.ts";
import type { TraceEvent, TraceSink } from "../../trace/event.ts";
import type { Args } from "../command.ts";
import { UsageError } from "../exit.ts";
import { mustBeRunOf } from "../../app/load/subject.node.ts";
import { isTraceFile } from "../../app/load/trace-file.node.ts";
import type { Terminal } from "../output/terminal.ts";
import type { Moment } from "../../trace/moment.ts";
import type { DebugOptions, Tool } from "../../services/debug/session.ts";
import { Checksums, type Rerun } from "../../services/debug/rerun.ts";
import type { LoadedScenario } from "../../app/load/loaded.ts";
import { requireWithinBudget } from "../../app/run/aborted.ts";
import { runOnce } from "../load/subject.ts";

export interface Stop {
  /** Undefined for the end of the run. With `why: "ready"`, it is a deadline, and the run may stop earlier. */
  readonly moment: Moment | undefined;
  /** `asked`: at `--at`. `workload`: when the test's setup has passed. `ready`: when the instance has started up. */
  readonly why: "asked" | "failure" | "hang" | "end" | "workload" | "ready";
  /** The first, complete run, if there was one. */
  readonly first?: { readonly result: RunResult; readonly log: RunLog };
}

/** A shell exits with these if it cannot execute a program, or does not find it. */
const NOT_STARTED_CODES = [126, 127];

/**
 * What `debug` keeps of the complete run: a checksum at each event, to compare with the second run, and the boots.
 */
class RunLog extends Checksums implements TraceSink {
  /** The event at which `setup` passed. */
  workloadEvent: number | undefined;
  readonly boots: Pick<TraceEvent, "node" | "time">[] = [];

  override event(event: TraceEvent): void {
    super.event(event);
    const { id, kind, name, node, time, data } = event;
    if (kind === "boot") this.boots.push({ node, time });
    if (kind === "emit" && name === "test.setup" && Object(data).passed === true) this.workloadEvent ??= id;
  }
}

/** The first failed check. It has no moment if it belongs to the run as a whole. */
const failureIn = ({ expectations }: RunResult) => expectations.find(({ verdict }) => verdict === "fail");

function momentOfFailure(result: RunResult): Moment | undefined {
  const { event, atNs } = failureIn(result) ?? {};
  if (event !== undefined) return { event };
  return atNs === undefined ? undefined : { timeNs: atNs };
}

/** A debugger starts early, because a breakpoint that is set at the failure is never reached. */
function defaultStop(tool: Tool, result: RunResult, { workloadEvent }: RunLog): Stop {
  const failure = momentOfFailure(result);
  const isDebugger = tool !== "command" && tool !== "stacks";
  if (isDebugger) {
    const failedAt = failureIn(result)?.event ?? Infinity;
    if (workloadEvent !== undefined && workloadEvent < failedAt) {
      return { why: "workload", moment: { event: workloadEvent } };
    }
    return { why: "ready", moment: failure };
  }

  // The check `recovers` (calls succeed again after the faults) is dated at the first failed call. That may be during
  // the fault, so stop at the hang or at the end instead.
  const isUnrecovered = failureIn(result)?.name === RECOVERS;
  const hangAtNs = result.services?.hangAtNs;
  const prefersHang = tool === "stacks" || result.verdict !== "fail" || isUnrecovered;
  if (hangAtNs !== undefined && prefersHang) return { why: "hang", moment: { timeNs: hangAtNs } };
  if (isUnrecovered) return { why: "end", moment: undefined };
  return { why: result.verdict === "fail" ? "failure" : "end", moment: failure };
}

/** A run in which a program never started has no failure, but must not look like one that went well. */
function requireStartedPrograms({ verdict, expectations, services, virtualTimeNs }: RunResult): void {
  if (verdict === "fail") return;

  const missing = services?.exits.find(
    ({ ending, isCrash }) => isCrash && ending.type === "exit" && NOT_STARTED_CODES.includes(ending.code),
  );
  const startup = expectations.find((check) => check.name === "startup" && check.verdict === "unknown");
  const problem = missing === undefined ? startup?.detail.replace(/\.$/, "") : `${missing.node} ${exitText(missing)}`;
  if (problem === undefined) return;

  const lastWholeMs = Math.floor(virtualTimeNs / 1e6);
  const at = lastWholeMs % 1000 === 0 ? `${lastWholeMs / 1000}s` : `${lastWholeMs}ms`;
  throw new UsageError(problem, `To look at the files anyway, open a shell with --at ${at}.`);
}

/** Only a complete run shows which failure counts, and whether it still is the run in a trace. */
const needsCompleteRun = ({ moment }: DebugOptions, args: Args): boolean =>
  moment === undefined || isTraceFile(args.text("what") as string);

/** Where to stop. It makes the complete run first if that is needed. */
export async function findStop(
  loaded: LoadedScenario,
  options: DebugOptions,
  args: Args,
  terminal: Terminal,
): Promise<Stop | "interrupted"> {
  const { moment, tool } = options;
  if (!needsCompleteRun(options, args)) return { moment, why: "asked" };

  const log = new RunLog();
  const programs = programSettingsOf(options, args);
  const { result } = await runOnce(loaded, args, terminal, { programs, sinks: [log], purpose: "control" });
  requireWithinBudget(result);
  if (result.interrupted === true) return "interrupted";
  mustBeRunOf(args.text("what") as string, result.digest);

  if (moment !== undefined) return { moment, why: "asked", first: { result, log } };
  requireStartedPrograms(result);
  return { ...defaultStop(tool, result, log), first: { result, log } };
}

const PLACES = {
  asked: "",
  end: "",
  failure: "at the failure, ",
  hang: "during the hang, ",
  workload: "at the start of the workload, ",
  ready: "after its startup, ",
} as const;

function verdictNotes({ why, first }: Stop): string[] {
  if (first === undefined || why === "asked" || first.result.verdict === "fail") return [];
  const undecided = first.result.expectations.filter(({ verdict }) => verdict === "unknown");
  if (undecided.length > 0) return undecided.map(({ name, detail }) => `note: ${name} is undecided: ${detail}`);
  return [`note: this run does not fail${why === "end" ? ", so it was stopped at its end" : ""}`];
}

/** Notes on the failure, hang or restart that is still to come, for a debugger that starts early. */
function outlook(rerun: Rerun, { why, first }: Stop, name: string): string[] {
  if (first === undefined || (why !== "workload" && why !== "ready")) return [];

  const { result, log } = first;
  const { world } = rerun;
  const { event, atNs = Infinity } = failureIn(result) ?? {};
  const node = world.endpoint(name);
  const restart = log.boots.findLast((boot) => boot.node === node && boot.time > world.now && boot.time < atNs);

  const lines: string[] = [];
  if (event !== undefined && event >= world.events) {
    lines.push(`The failure is at ${formatInstant(atNs)}. To stop there, pass --at ${event}.`);
  }
  if (result.services?.hangAtNs !== undefined) {
    lines.push(`The run hangs at ${formatInstant(result.services.hangAtNs)}, which --stacks shows.`);
  }
  if (restart !== undefined) {
    lines.push(
      `This process will end, and the session with it. To debug the one that starts at ${formatInstant(restart.time)}, ` +
        "pass a later time to --at.",
    );
  }
  return lines;
}

/**
 * Says where the run stopped, and warns if it differs from the first run. `name` is the instance for a debugger.
 */
export function announce(rerun: Rerun, stop: Stop, name: string, isQuiet: boolean, terminal: Terminal): void {
  const last = rerun.world.events - 1;
  const checksums = stop.first?.log.sums;
  if (checksums !== undefined && checksums[last] !== rerun.checksums.sums[last]) {
    const firstDifference = rerun.checksums.sums.findIndex((sum, event) => sum !== checksums[event]);
    terminal.say(
      `warning: this run differs from the first one since event ${firstDifference}, so it may not show the failure`,
    );
  }

  for (const note of verdictNotes(stop)) terminal.say(note);
  if (isQuiet) return;

  const faults = rerun.faults.map(({ kind, nodes }) => [kind, nodes.join(", ")].join(" ").trimEnd());
  // The run reached its deadline before the instance had started up.
  const isCutShort = stop.why === "ready" && !rerun.isReady(name);
  const place = `${isCutShort ? "" : PLACES[stop.why]}at ${formatInstant(rerun.world.now)}, after event ${last}`;
  terminal.say(`Stopped ${place}.${faults.length > 0 ? ` Faults in effect: ${faults.join("; ")}.` : ""}`);
  for (const line of outlook(rerun, stop, name)) terminal.say(line);
}

export const programSettingsOf = (options: DebugOptions, args: Args) => ({
  usesCarriers: options.tool !== "gdb",
  snapshots: needsCompleteRun(options, args) ? { keepsBranches: true } : undefined,
});
