/** Reads a trace, or runs a scenario, away from the page; then answers questions about the run. */
import { errorMessage } from "../sim/text/errors.ts";
import { Trace, TraceError } from "../sim/trace/decode.ts";
import type { Mechanism, MechanismQuery } from "../sim/explain/figure/mechanism/model.ts";
import { spreadMechanism } from "../sim/explain/spread/mechanism.ts";
import { compareTraces } from "./compare/compareTraces.ts";
import type { HistoryData } from "./history/data.ts";
import type { LiveAsk } from "./live/wire.ts";
import { answerLive } from "./live/worker/answer.ts";
import { Desk } from "./model/indexing/desk.ts";
import { Indexer, type RunData } from "./model/indexing/indexer.ts";
import { PAGE, type Rows } from "./model/rows.ts";
import type { TraceFile } from "./model/indexing/served.ts";
import { piecesOf, readPiece } from "./model/indexing/survey.ts";
import type { Answer, Ask } from "./model/wire.ts";
import type { TaskAsk } from "./edit/tasks.ts";
import { answerTask } from "./worker/experiment.ts";
import { FileSource, joined } from "./worker/blob.ts";
import type { BringAsk } from "./start/brought.ts";
import { broughtIn } from "./worker/bring.ts";
import { changedScenario } from "./worker/changed.ts";
import { checksOf } from "./worker/sameChecks.ts";
import { readableFigure } from "./worker/figure.ts";
import { Finds } from "./worker/find.ts";
import { historyOf } from "./workerHistory.ts";
import { upgradedResult } from "../sim/scenario/outcome/stored-result.ts";
import { troublesUnderCuts } from "./worker/missed.ts";
import { outcomeOfTrace } from "./worker/outcome.ts";
import { overviewsOf } from "./worker/overviews.ts";
import { chunksOf, complaintOf, meaningsOf, optionsIn, protocolOf, traceOf, useModules, wordsOf } from "./workerRun.ts";
import type { CarriedModule } from "./model/navigation/carried.ts";
import { diagramOf } from "./worker/sequence/index.ts";
import { runSummary } from "./worker/summary.ts";
import { zoneLatenciesOf } from "./worker/zones.ts";
import { TraceSteps } from "./worker/step.ts";

const PROGRESS_MS = 200;
/** Runs of at most so many pages go to the page whole. */
const SHORT = 12;

/** In a run of more events nobody looks for the failure that says most, which takes as long again as to open it. */
const MANY = 500_000;

interface Opened {
  readonly trace: Trace;
  readonly desk: Desk;
  readonly finds: Finds;
  readonly steps: TraceSteps;
  readonly modules: readonly CarriedModule[] | undefined;
}

/** What is asked of a run that is open. */
type Question = Extract<Ask, { ticket: number }>;

let opened: Opened | undefined;
let reportedAt = 0;

function send(answer: Answer, transfer: Transferable[] = []): void {
  postMessage(answer, { transfer });
}

/** Not more often than people can see. */
function reportProgress(events: number, share: number): void {
  const now = performance.now();
  if (now - reportedAt < PROGRESS_MS) return;
  reportedAt = now;
  send({ type: "progress", events, share });
}

/** Reads the trace through once, by its outlines if it has any. What it says in full is read again when somebody asks. */
async function open(file: TraceFile, modules?: readonly CarriedModule[]): Promise<RunData> {
  const source = new FileSource(file, "This file");
  const trace = new Trace(source, undefined, { mayBeCut: true });
  const anew = (): Trace => new Trace(new FileSource(file, "This file"), undefined, { mayBeCut: true });
  const index = new Indexer(trace, meaningsOf(trace.header.protocol));
  await source.readAhead(piecesOf(trace), (piece) => {
    readPiece(trace, piece, index);
    const event = trace.blocks[piece.block]?.event ?? 0;
    reportProgress(event, event / index.count);
  });
  const result = upgradedResult(trace.footer.result);
  const { story, ...data } = index.finish({ ...trace.footer, result, cutShort: trace.cutShort });
  const words = wordsOf(trace.header.protocol);
  const protocol = protocolOf(trace.header.protocol);
  const desk = new Desk(trace, index, words, protocol);
  const steps = new TraceSteps(trace.header, (id) => (id < index.count ? desk.eventAt(id) : undefined));
  const found = steps.explanationOf(trace.footer, modules);
  opened = { trace, desk, steps, modules, finds: new Finds(trace, words, anew, found) };
  const pages = Math.ceil(index.count / PAGE);
  const rows = pages > SHORT ? [] : Array.from({ length: pages }, (_, page) => desk.rows(page));
  const outcome = story.result && outcomeOfTrace(trace.header, story.result);
  const isLocal = !("url" in file);
  const finders = {
    findConflict: () => steps.conflict(trace.footer.events, modules),
    findCatchUps: () => story.result && steps.catchUps(story.result, trace.footer.events, modules),
  };
  const summary =
    story.result && story.complete ? runSummary(trace, story.result, isLocal, found, finders) : undefined;
  const diagram = summary && diagramOf(trace, summary, words);
  const isReadable = index.count <= MANY && isLocal;
  const options = isReadable && protocol?.work ? optionsIn(trace.header) : undefined;
  const figure = isReadable ? readableFigure(trace, story.result, summary, protocol, options) : undefined;
  const staleReads = figure && story.result?.metrics?.["staleness.share"] ? new Set(figure.staleEvents) : undefined;
  const places = summary && steps.placesOf(summary.steps, modules);
  const marks = { figure, staleReads, places, zoneLatencies: zoneLatenciesOf(trace.header) };
  return { ...data, rows, overviews: overviewsOf(trace, desk, { ...data, story }), story: { ...story, outcome, summary, ...diagram, ...marks, troubles: index.count > MANY ? story.troubles : troublesUnderCuts(trace, desk, story) } };
}

async function begin(ask: Extract<Ask, { type: "open" | "run" }>): Promise<void> {
  try {
    if (ask.type === "open") useModules(ask.modules);
    const isExported = location.protocol === "blob:";
    const made = ask.type !== "run" ? undefined
      : isExported ? joined(chunksOf(ask, reportProgress)) : traceOf(ask, reportProgress);
    const data = await open(made ?? (ask as Extract<Ask, { type: "open" }>).trace, ask.modules);
    const { activity, flights, operations, rows, time } = data;
    send({ type: "opened", data, trace: made }, buffersOf(time, flights, operations, activity, ...rows));
  } catch (error) {
    send({ type: "failed", title: titleOf(error, ask.type), message: complaintOf(error) ?? errorMessage(error) });
  }
}

/** Of all typed arrays in these records: they go to the page without a copy. */
function buffersOf(...records: readonly object[]): ArrayBuffer[] {
  return records.flatMap((record) => (ArrayBuffer.isView(record) ? [record] : Object.values(record).filter(ArrayBuffer.isView))).map(({ buffer }) => buffer as ArrayBuffer);
}

function titleOf(error: unknown, doing: "open" | "run"): string {
  if (complaintOf(error) !== undefined) return "This scenario cannot be run";
  if (!(error instanceof TraceError)) return doing === "run" ? "Internal error in the simulator. Please report it" : "This trace could not be opened";
  const titles = { foreign: "This is not a trace", newer: "This trace is from a newer version", "cut short": "This trace is truncated", damaged: "This trace is damaged" } as const;
  return titles[error.kind];
}

function judged(trace: Trace): HistoryData | string {
  try {
    return historyOf(trace);
  } catch (error) {
    return errorMessage(error);
  }
}

function compare({ a, b }: Extract<Ask, { type: "compare" }>): void {
  try {
    const [ofA, ofB] = [a, b].map((blob) => new Trace(new FileSource(blob, "This file"), undefined, { mayBeCut: true })) as [Trace, Trace];
    send({ type: "compared", compared: compareTraces(ofA, ofB, wordsOf) });
  } catch (error) {
    send({ type: "failed", title: "These runs cannot be compared", message: errorMessage(error) });
  }
}

self.onmessage = ({ data: ask }: MessageEvent<Ask | TaskAsk | BringAsk | LiveAsk>): void => {
  if (ask.type === "bring") return void broughtIn(ask).then((brought) => postMessage(brought));
  if (ask.type === "live") return postMessage(answerLive(ask));
  if (ask.type === "task") return void answerTask(ask).then((answer) => postMessage(answer));
  if (ask.type === "compare") return compare(ask);
  if (ask.type === "open" || ask.type === "run") return void begin(ask);
  if (opened === undefined) return;
  try {
    reply(ask, opened);
  } catch (error) {
    const title = error instanceof TraceError ? "Part of this trace is damaged" : "This run can no longer be read";
    send({ type: "failed", title, unanswered: ask.ticket, message: errorMessage(error) });
  }
};

function mechanismIn({ desk, steps, trace, modules }: Opened, query: MechanismQuery): Mechanism | undefined {
  const spread = query.follows && steps.spread(query.follows, trace.footer.events, modules);
  if (spread !== undefined) return spreadMechanism(query, spread, desk.eventAt(query.example ?? query.event).time);
  return query.isOnlySpread ? undefined : desk.mechanism(query, (id) => steps.grantAt(id));
}

function reply(ask: Question, run: Opened): void {
  const { desk, finds, steps, trace } = run;
  const { ticket } = ask;
  switch (ask.type) {
    case "rows": {
      const rows: readonly Rows[] = ask.pages.map((page) => desk.rows(page));
      return send({ type: "rows", ticket, rows }, buffersOf(...rows));
    }
    case "shown":
      return send({ type: "shown", ticket, shown: desk.shown(ask.want) });
    case "details":
      return send({ type: "details", ticket, details: desk.details(ask.event) });
    case "sentences":
      return send({ type: "sentences", ticket, sentences: ask.events.map((event) => desk.sentence(event)) });
    case "step":
      return send({ type: "step", ticket, step: steps.explain(ask.event, ask.hasSource, ask.modules) });
    case "grants":
      return send({ type: "grants", ticket, grants: ask.events.map((event) => steps.grantAt(event)) });
    case "mechanism":
      return send({ type: "mechanism", ticket, mechanism: mechanismIn(run, ask.query) });
    case "values":
      return send({ type: "values", ticket, values: desk.values(ask.key) });
    case "history":
      return send({ type: "history", ticket, history: judged(trace) });
    case "find":
      return send({ type: "find", ticket, found: finds.answer(ask.question) });
    case "changed":
      return send({ type: "changed", ticket, changed: changedScenario(trace.header, ask.change, checksOf(trace)) });
  }
}
