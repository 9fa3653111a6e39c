/** Prints a run's log as text or JSON lines, filtered by time, level, node and operation. */
import { once } from "node:events";
import { listOf } from "../../explain/index.ts";
import { jsonLine, LogReader, SIMULATOR, type LogLine } from "../../export/logs/lines.ts";
import type { Level } from "../../export/logs/messages.ts";
import { Ids } from "../../export/spans/span.ts";
import { Lines, oneLine, streamLines } from "../../export/stream.ts";
import type { Trace } from "../../trace/decode.ts";
import type { Args } from "../command.ts";
import { exitCodes, UsageError } from "../exit.ts";
import { writeOutput, type Paint, type Terminal } from "../output/terminal.ts";
import { drain, withSharedRecording } from "./recording.ts";
import { durationOption, startOf } from "./start.ts";

const listOption = (args: Args, name: string): string[] =>
  args.texts(name).flatMap((text) => text.split(",").map((item) => item.trim()));

/** Returns the exit code. The log is derived from the run's trace, and printed while the trace is read. */
export async function printLogs(args: Args, terminal: Terminal): Promise<number> {
  const startMs = startOf(args);
  const sinceNs = durationOption(args, "since") ?? 0;
  const untilNs = durationOption(args, "until") ?? Infinity;
  if (sinceNs > untilNs) throw new UsageError(`--since ${args.text("since")} is after --until ${args.text("until")}`);
  const level = (args.text("level") ?? (args.isGiven("operation") ? "debug" : "info")) as Level;

  const count = await withSharedRecording(args, terminal, async (recording) => {
    const { trace } = recording;
    // Generates trace ids from the run's digest.
    const ids = new Ids(trace.footer.digest);
    const isWanted = filterOf(args, trace, ids);
    const format = args.flag("json")
      ? (line: LogLine) => jsonLine(line, ids, startMs)
      : textFormat(trace, args.isGiven("start") ? startMs : undefined, terminal.paint);

    const lines = new Lines();
    const output = (line: LogLine): void => {
      const isInPeriod = line.timeNs >= sinceNs && line.timeNs <= untilNs;
      if (isInPeriod && isWanted(line)) lines.add(format(line));
    };
    const reader = new LogReader(trace.header, level, output);

    // A debug log in text also shows each call of a protocol's handler. `callLog` is then an object with those calls,
    // or a string that says why they are not available.
    const showsCalls = level === "debug" && !args.flag("json");
    const callsModule = showsCalls ? await import("./logged-calls.ts") : undefined;
    const callLog = await callsModule?.loggedCalls(recording, args, sinceNs, untilNs);
    const sink = typeof callLog === "object" ? callsModule!.withCalls(reader, callLog, output) : reader;

    const outcome = await print(streamLines(trace, sink, lines));
    if (outcome === "interrupted") return "interrupted";
    if (typeof callLog === "string") terminal.say(`note: the handlers' calls are not shown: ${callLog}`);
    else if (callLog?.truncatedAtNs !== undefined) {
      terminal.say(`note: the handlers' calls end early; --since ${callLog.truncatedAtNs / 1e9}s shows the next ones`);
    }
    return lines.count;
  });

  if (count === "interrupted") return exitCodes.interrupted;
  if (count === 0) terminal.say(`No log lines match${level === "debug" ? "" : "; --level debug includes more"}.`);
  return exitCodes.pass;
}

/** The filter of `--node` and `--operation`. An operation is given by its number, its name or its trace id. */
function filterOf(args: Args, { header }: Trace, ids: Ids): (line: LogLine) => boolean {
  const known = [...header.nodes, ...header.clients];
  const requestedNodes = listOption(args, "node");
  // Faults and violations are logged by the pseudo-node `SIMULATOR`. A real node called "simulator" takes precedence.
  const nodes = requestedNodes.map((node) => (node === "simulator" && !known.includes(node) ? SIMULATOR : node));
  const unknown = nodes.find((node) => node !== SIMULATOR && !known.includes(node));
  if (unknown !== undefined) {
    throw new UsageError(`this run has no node or client '${unknown}'`, `It has ${listOf(known)}.`);
  }

  const operations = new Set(listOption(args, "operation"));
  const isOfOperation = ({ context }: LogLine): boolean => {
    if (context === undefined) return false;
    const { operation, root } = context.trace;
    return operations.has(String(operation)) || operations.has(root.name) || operations.has(ids.trace(root.id));
  };
  return (line) => {
    if (nodes.length > 0 && !nodes.includes(line.node)) return false;
    return operations.size === 0 || isOfOperation(line);
  };
}

/** Whether to print a line's fields after its message. The kinds listed here have them in the message already. */
const showsFields = ({ name }: LogLine): boolean =>
  !["invoke", "ok", "fail", "info", "fault", "faultEnd", "crash", "drop", "end"].includes(name);

function textFormat({ header }: Trace, startMs: number | undefined, paint: Paint): (line: LogLine) => string {
  const width = Math.max(...[...header.nodes, ...header.clients].map((name) => name.length));
  const timeWidth = (header.durationNs / 1e9).toFixed(6).length;
  const colours = { debug: paint.dim, info: paint.cyan, warn: paint.yellow, error: paint.red };
  const valueText = (value: unknown): string =>
    typeof value === "string" && /^[^\s"=]+$/.test(value) ? value : JSON.stringify(value);

  return (line) => {
    const { timeNs, level, node, message, fields, context } = line;
    const time =
      startMs === undefined
        ? `${(timeNs / 1e9).toFixed(6).padStart(timeWidth)}s`
        : new Date(startMs + Math.floor(timeNs / 1e6)).toISOString();

    const entries = showsFields(line) ? Object.entries(fields) : [];
    if (context !== undefined && context.trace.operation >= 0) entries.push(["op", context.trace.operation]);
    const fieldText = oneLine(entries.map(([name, value]) => ` ${name}=${valueText(value)}`).join(""));

    const source = oneLine(node === SIMULATOR ? "-" : node).padEnd(width);
    const label = colours[level](level.toUpperCase().padEnd(5));
    // Details are aligned with the message: 8 is the level's 5 columns and three spaces.
    const detailLines = (line.details ?? [])
      .map((text) => `\n${" ".repeat(time.length + width + 8)}· ${oneLine(text)}`)
      .join("");
    return `${paint.dim(time)} ${label} ${source} ${oneLine(message)}${paint.dim(fieldText)}${detailLines}`;
  };
}

/** Writes to stdout with backpressure. Stops early if the pipe is closed, as by `| head`. */
async function print(chunks: Generator<string>): Promise<unknown> {
  const stop = (): void => {
    chunks.return(undefined);
  };
  process.stdout.on("error", stop);
  const write = async (chunk: string): Promise<void> => {
    if (chunk !== "" && !writeOutput(chunk)) await once(process.stdout, "drain").catch(stop);
  };
  return drain(chunks, write).finally(() => process.stdout.off("error", stop));
}
