/**
 * Exports a run as a page, a site or a link, so that others can open it. There are two forms:
 *
 * - Normally the export contains the scenario, which the viewer simulates again. The scenario is run here first, so
 *   that a broken one is not exported.
 * - If a browser cannot reproduce the run, a page or a site contains the recorded trace instead.
 *
 * The argument `what` is a scenario or a trace file. A *moment* (`--at`) is where the replay opens.
 */
import { join } from "node:path";
import type { CarriedRun } from "../../../viz/model/navigation/carried.ts";
import { isAsyncNode } from "../../guests/common/guest.ts";
import type { RunResult } from "../../result/result.ts";
import { exportTarget } from "./target.ts";
import type { Args } from "../command.ts";
import { UsageError } from "../exit.ts";
import type { Moment } from "../../trace/moment.ts";
import { addressIn, momentOf } from "../load/moment.ts";
import { prepareFolder, writeWhole } from "../../app/files/output.node.ts";
import {
  cannotRerun,
  CODE_CHANGED,
  headerOf,
  isRecordedOnly,
  isRunOf,
  notReproduced,
} from "../../app/load/subject.node.ts";
import type { Terminal } from "../output/terminal.ts";
import { baseOf, linkTo } from "./link.ts";
import { carriedRun, pageOf, pageWithTrace } from "./page.ts";
import { withSharedRecording, type Recording } from "./recording.ts";
import { writeSite } from "./site.ts";
import { fileName } from "../../app/files/scenario-file.node.ts";
import type { LoadedScenario } from "../../app/load/loaded.ts";
import { requireWithinBudget } from "../../app/run/aborted.ts";
import { refuseChanges, runOnce, subjectOf } from "../load/subject.ts";
import { isTraceFile } from "../../app/load/trace-file.node.ts";

export const targets = ["html", "site", "link"] as const;
type Target = (typeof targets)[number];

export interface Exported {
  readonly to: Target;
  /** The file of an exported page. */
  readonly file?: string;
  readonly bytes?: number;
  /** Set if the page holds the run's trace, instead of simulating the run. */
  readonly hasTrace?: boolean;
  /** The excerpts of the user's code that its trace has, if any. */
  readonly excerpts?: readonly { readonly file: string; readonly firstLine: number; readonly lastLine: number }[];
  /** The folder of an exported site. */
  readonly folder?: string;
  readonly link?: string;
  /** The run's digest, which is the same wherever the export is opened. */
  readonly digest: string;
  readonly events: number;
}

interface ExportedRun {
  /** What the viewer is given: the scenario, its seed and modules, and the moment at which it opens. */
  readonly run: CarriedRun;
  /** Set if the page runs a bundled protocol. */
  readonly protocol?: string | undefined;
  readonly digest: string;
  readonly events: number;
}

/** Exports the run that the command line names (`what`). An input error is thrown before anything is written. */
export async function exportRun(args: Args, terminal: Terminal): Promise<Exported | "interrupted"> {
  const to = (args.text("to") ?? "html") as Target;
  const base = baseOf(args.text("base"));
  const moment = momentOf(args.text("at"));
  const what = args.text("what") as string;

  if (to === "link") {
    const loaded = await subjectOf(args);
    if (loaded.scenario.deployment !== undefined) {
      throw new UsageError("a link cannot run services", "Use --to html or --to site, which include the trace.");
    }
    const verified = await verifyByRunning(loaded, moment, args, terminal);
    if (verified === undefined) throw notReproduced(what, headerOf(what));
    if (verified === "interrupted") return verified;
    return { to, link: `${base}${linkTo(loaded, verified.run)}`, digest: verified.digest, events: verified.events };
  }

  const { folder, file } = exportTarget(to, args);
  const pathOf = (name: string): string => file ?? join(folder, `${name}${to === "site" ? "-site" : ".html"}`);
  const removeEmptyFolder = prepareFolder(folder, "masked");
  try {
    const loaded = await runnableSubject(what, args, terminal);
    if (loaded !== undefined && !isAsyncNode(loaded.scenario.protocol)) {
      const verified = await verifyByRunning(loaded, moment, args, terminal);
      if (verified === "interrupted") return verified;
      if (verified !== undefined) return write(to, pathOf(fileName(loaded)), verified);
      // `what` is a trace, and its scenario now gives a different run.
      terminal.say(recordedNote(CODE_CHANGED));
    }

    // A browser cannot run real processes, async nodes or services, so it gets the trace instead of the scenario.
    const writeRecording = async (recording: Recording) => ({
      ...write(to, pathOf(recording.name), recorded(recording, moment, args), recording.path),
      ...excerptsIn(recording),
    });
    return await withSharedRecording(args, terminal, writeRecording, loaded);
  } finally {
    removeEmptyFolder();
  }
}

const recordedNote = (reason: string): string => `note: ${reason}. The page shows the recorded run.`;

/**
 * Loads the scenario to simulate. Undefined for a trace that cannot be rerun, which is then exported as it is. That
 * includes traces of real processes or services, so the `true` below, which allows commands, never runs a trace's.
 */
async function runnableSubject(what: string, args: Args, terminal: Terminal): Promise<LoadedScenario | undefined> {
  if (!isTraceFile(what)) return subjectOf(args, true);
  refuseChanges(args);
  if (isRecordedOnly(what)) return undefined;

  try {
    return await subjectOf(args, true);
  } catch (error) {
    terminal.say(recordedNote(cannotRerun(error)));
    return undefined;
  }
}

function write(
  to: "html" | "site",
  path: string,
  { run, protocol, digest, events }: ExportedRun,
  trace?: string,
): Exported {
  if (to === "site") return { to, folder: writeSite(path, run, trace), digest, events };

  const page = trace === undefined ? pageOf(run, protocol) : pageWithTrace(run, trace);
  const file = writeWhole(path, page, "the page", "Choose another folder with --out.");
  const written = { to, file, bytes: Buffer.byteLength(page), digest, events };
  return trace === undefined ? written : { ...written, hasTrace: true };
}

/**
 * Runs the scenario, and finds the moment at which the replay opens. Undefined if `what` is a trace and this run
 * differs from it.
 */
async function verifyByRunning(
  loaded: LoadedScenario,
  moment: Moment | undefined,
  args: Args,
  terminal: Terminal,
): Promise<ExportedRun | "interrupted" | undefined> {
  const what = args.text("what") as string;
  const { result } = await runOnce(loaded, args, terminal);
  const { digest, events, interrupted, virtualTimeNs } = result;
  if (interrupted === true) return "interrupted";
  requireWithinBudget(result);
  if (!isRunOf(what, result)) return undefined;

  // The moment as a URL fragment, without the leading `#`.
  const address =
    moment === undefined ? "" : addressIn(moment, { name: what, events, durationNs: virtualTimeNs }).slice(1);
  const protocol = loaded.module === undefined ? loaded.scenario.protocolName : undefined;
  return { run: carriedRun(loaded, address), protocol, digest, events };
}

/** The ranges of the user's source code that the trace's failure stories quote, which the export will disclose. */
function excerptsIn({ trace }: Recording): Pick<Exported, "excerpts"> {
  const failures = (trace.footer.result as RunResult | null | undefined)?.services?.failures ?? [];
  const excerpts = failures
    .flatMap(({ story }) => story?.excerpts ?? [])
    .map(({ file, firstLine, lines }) => ({ file, firstLine, lastLine: firstLine + lines.length - 1 }));
  return excerpts.length === 0 ? {} : { excerpts };
}

/** Describes a run that is exported as its trace, so the viewer needs no source or modules. */
function recorded({ trace }: Recording, moment: Moment | undefined, args: Args): ExportedRun {
  const { scenario, seed, durationNs } = trace.header;
  const { digest, events } = trace.footer;
  const name = args.text("what") as string;
  const address = moment === undefined ? "" : addressIn(moment, { name, events, durationNs }).slice(1);
  return { run: { scenario, source: "", seed, moment: address, modules: [], isRecorded: true }, digest, events };
}
