/** The trace that `export` and `logs` read: an existing one, or a temporary one of a scenario that is run first. */
import { withTemporaryTrace } from "../../app/files/temporary-trace.node.ts";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { maskedTrace } from "../../app/secrets/trace.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { SERVICES } from "../../scenario/services/config.ts";
import { secretValuesOf } from "../../scenario/services/secrets.ts";
import type { Trace } from "../../trace/decode.ts";
import { openTraceFile } from "../../trace/file.node.ts";
import type { Args } from "../command.ts";
import { onInterrupt } from "../interrupt.ts";
import { checkTrace, isTraceFile } from "../../app/load/trace-file.node.ts";
import { beginTrace, discard } from "../../app/files/output.node.ts";
import type { Terminal } from "../output/terminal.ts";
import type { LoadedScenario } from "../../app/load/loaded.ts";
import { refuseChanges } from "../load/subject.ts";

export interface Recording {
  readonly trace: Trace;
  /** The trace's file. A temporary one is deleted after use. */
  readonly path: string;
  /** The start of the names of its files. */
  readonly name: string;
  /** Set if it was run just now. */
  readonly scenario?: Scenario;
}

type Use<Result> = (recording: Recording) => Promise<Result | "interrupted">;

/** A trace is never run again, so it may come from real processes, an older version, or a module that is gone. */
async function withRecording<Result>(args: Args, terminal: Terminal, use: Use<Result>, loaded?: LoadedScenario) {
  const what = args.text("what") as string;
  if (!isTraceFile(what)) return withNewRecording(args, terminal, use, loaded);
  refuseChanges(args);
  const cutShort = checkTrace(what);
  if (cutShort !== undefined) terminal.say(`${terminal.sayPaint.yellow("warning")}: ${cutShort}`);
  return withFile(what, { name: basename(what).replace(/\.trace(\.part)?$/, "") }, use);
}

/** The same, with a temporary copy without secrets. */
export function withSharedRecording<Result>(args: Args, terminal: Terminal, use: Use<Result>, loaded?: LoadedScenario) {
  const useMasked: Use<Result> = async (recording) => {
    const { trace, path: _, ...about } = recording;
    const masked = maskedTrace(trace, await knownSecrets(recording, args, terminal));
    if (masked === undefined) return use(recording);
    return withTemporaryTrace(masked, (path) => withFile(path, about, use));
  };
  return withRecording(args, terminal, args.flag("show-secrets") ? use : useMasked, loaded);
}

/** A trace of 0.17 or earlier has no fingerprints, so only its scenario's files can say what is secret. */
async function knownSecrets({ trace, scenario }: Recording, args: Args, terminal: Terminal) {
  if (scenario !== undefined) return secretValuesOf(scenario);
  const { protocol, secrets, source } = trace.header;
  if (protocol !== SERVICES || secrets !== undefined || !/envFile|compose/.test(source)) return [];
  try {
    const { subjectOf } = await import("../load/subject.ts");
    return secretValuesOf((await subjectOf(args)).scenario);
  } catch (error) {
    const [why] = (error as Error).message.split("\n");
    terminal.say(
      `${terminal.sayPaint.yellow("warning")}: only credential headers are masked in this older trace: ${why}`,
    );
    return [];
  }
}

async function withNewRecording<Result>(args: Args, terminal: Terminal, use: Use<Result>, given?: LoadedScenario) {
  const { requireWithinBudget } = await import("../../app/run/aborted.ts");
  const { runOnce, subjectOf } = await import("../load/subject.ts");
  const { fileName } = await import("../../app/files/scenario-file.node.ts");
  const loaded = given ?? (await subjectOf(args));
  const folder = mkdtempSync(join(tmpdir(), "splitbrain-"));
  const file = beginTrace(join(folder, "run.trace"));
  try {
    const { result } = await runOnce(loaded, args, terminal, { purpose: "report", write: file.write });
    if (result.interrupted === true) return "interrupted";
    requireWithinBudget(result);
    file.finish();
    // Only a replay passes its scenario, and only a replay shows the cause with its lines.
    if (given !== undefined) {
      const { withStory } = await import("../../app/run/story.ts");
      const written = { ...result, files: { trace: file.path } };
      await withStory(written, (write) =>
        runOnce(loaded, args, terminal, { purpose: "report", write, explains: true }),
      );
    }
    return await withFile(file.path, { name: fileName(loaded), scenario: loaded.scenario }, use);
  } finally {
    file.abort();
    discard(folder, { recursive: true });
  }
}

async function withFile<Result>(path: string, about: Omit<Recording, "trace" | "path">, use: Use<Result>) {
  const { trace, close } = openTraceFile(path, { mayBeCut: true });
  try {
    return await use({ trace, path, ...about });
  } finally {
    close();
  }
}

/** Hands each piece to `take`, and lets Ctrl-C in between. */
export async function drain<Piece, Result>(
  pieces: Generator<Piece, Result>,
  take: (piece: Piece) => void | Promise<void>,
): Promise<Result | "interrupted"> {
  const state = { isInterrupted: false };
  const release = onInterrupt(() => void (state.isInterrupted = true));
  try {
    while (!state.isInterrupted) {
      const next = pieces.next();
      if (next.done === true) return next.value;
      await take(next.value);
      await new Promise((resolve) => setImmediate(resolve));
    }
    return "interrupted";
  } finally {
    release();
  }
}
