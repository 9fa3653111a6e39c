/** What a user gets from a scenario or a trace, as plain data. garbled.test.ts bundles this with other wording. */
import { readTrace } from "../../sim/trace/decode.ts";
import { TraceEvent } from "../../sim/trace/event.ts";
import { readData } from "../../sim/campaign/shrink/data.ts";
import { review } from "../../sim/run/run.ts";
import { upgradedResult } from "../../sim/scenario/outcome/stored-result.ts";
import { Desk } from "../../viz/model/indexing/desk.ts";
import { Indexer } from "../../viz/model/indexing/indexer.ts";
import { evidenceAt, keysNamed } from "../../viz/model/narrative/evidence.ts";
import { openingOf, stepCaption } from "../../viz/model/narrative/opening.ts";
import { isNeutral } from "../../viz/model/narrative/outcome.ts";
import { Requests } from "../../viz/overviews/requests.ts";
import { Run } from "../../viz/model/run.ts";
import { outcomeOfTrace } from "../../viz/worker/outcome.ts";
import { overviewsOf } from "../../viz/worker/overviews.ts";
import { meaningsOf, scenarioFrom, wordsOf } from "../../viz/workerRun.ts";
import { sequenceOf } from "../../viz/worker/sequence/of-trace.ts";
import { runSummary } from "../../viz/worker/summary.ts";
import { lockWait } from "../viz/lock-wait.ts";
import { failing, shrunk } from "../campaign/shrink-support.ts";
import { InputError } from "../../sim/scenario/reading/diagnostics.ts";
import { startRun } from "../runs.ts";

const KEYS = ["k1", "k2", "k3", "cart"];

export function traceOf(source: string, seed?: number): Uint8Array {
  const chunks: Uint8Array[] = [];
  const run = startRun(scenarioFrom(source, { name: "test", seed }), { write: (bytes) => chunks.push(bytes) });
  while (run.advance(100_000));
  review(run);
  return Buffer.concat(chunks);
}

/** The verdicts, steps and panels of a trace, derived as the replay's worker and page do. */
export function replayOf(bytes: Uint8Array) {
  const trace = readTrace(bytes);
  const { header, footer } = trace;
  const index = new Indexer(trace, meaningsOf(header.protocol));
  const words = wordsOf(header.protocol);
  trace.blocks.forEach((_, block) => index.read(block));
  const data = index.finish({ ...footer, result: upgradedResult(footer.result) });
  const [desk, result] = [new Desk(trace, index, words), data.story.result!];
  const [outcome, summary] = [outcomeOfTrace(header, result), runSummary(trace, result, true)];
  const overviews = overviewsOf(trace, desk, data);
  const run = new Run({ ...data, rows: [], overviews, story: { ...data.story, outcome, summary } });
  const opening = openingOf(run);
  const field = run.story.fields.find(({ shape }) => shape === "log")?.name;
  const panels = summary.steps.map(({ event }) => {
    const evidence = evidenceAt(run, event);
    const rows = desk.shown({ event, field, top: "parting", rows: 10, node: undefined, evidence }).open?.named;
    return { keys: keysNamed(evidence, KEYS), rows };
  });
  return {
    digest: footer.digest,
    checks: outcome.checks.map((check) => [check.name, check.status, check.detail, isNeutral(outcome, check)]),
    headline: summary.headline,
    steps: summary.steps.map(({ event, kind, text }) => `${event} ${kind} ${text}`),
    limit: summary.course?.limit,
    notes: summary.notes,
    opening: [opening, stepCaption(run, opening)],
    sequence: sequenceOf(trace, summary, words)?.sequence.map(({ event, label }) => `${event} ${label}`),
    panels,
    overviews,
  };
}

export function lockWaitRows() {
  const requests = new Requests({ nodes: ["api", "db"], clients: [] });
  lockWait().forEach((fields, id) => requests.event(Object.assign(new TraceEvent(), { id, ...fields })));
  return requests.rows();
}

export async function shrunkOf(source: string, mostAttempts: number) {
  const found = failing(source, 1);
  const { text, attempts } = await shrunk(found.source, found.target, mostAttempts);
  return { shape: found.target.shape, scenario: readData(text), attempts };
}

export function errorsIn(source: string) {
  try {
    return void scenarioFrom(source, { name: "test", seed: undefined });
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return error.diagnostics;
  }
}
