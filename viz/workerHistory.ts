/** Judges the history of the open run, for its picture. Only the worker imports this. */
import { protocols } from "../protocols/index.ts";
import { anyModelOf, check, CheckError, fits, type HistoryEvent, judgedOf, knownLevel, type Verdict } from "../sim/check/index.ts";
import { recognise } from "../sim/check/models/recognise.ts";
import { transactionModels } from "../sim/check/transactional.ts";
import { ScenarioDocument } from "../sim/scenario/reading/document.ts";
import { isLevel } from "../sim/scenario/format/index.ts";
import { counterexampleInvocations, lacksFinalReads } from "../sim/observe/checks/rules/counterexample.ts";
import { HistoryLog } from "../sim/run/logs.ts";
import type { RunResult } from "../sim/result/result.ts";
import type { Trace } from "../sim/trace/decode.ts";
import type { HistoryData } from "./history/data.ts";
import { historyData } from "./history/history-data.ts";
import { RequestRoutes, routesFor } from "../sim/run/request-routes.ts";

/** Configurations: what a person waits for. */
const BUDGET = 500_000;

/** The verdict is on the level that the scenario asks for first, and on the natural one of its model where it asks for none. */
export function historyOf(trace: Trace): HistoryData {
  const { header } = trace;
  const result = trace.footer.result as RunResult | null;
  const events = eventsOf(trace);
  const { model, isOwn } = modelOfRun(trace, events);
  if (model !== undefined && isOwn) {
    const operations = judgedOf(events, undefined);
    return historyData(header.scenario, operations, toldByRun(model, operations.length, result));
  }
  const asked = (result?.expectations ?? []).filter(({ name }) => model !== undefined && fits(name, anyModelOf(model)));
  const failed = asked.find(({ verdict, event }) => verdict === "fail" || event !== undefined);
  const operations = judgedOf(events, model);
  const consistency = (failed ?? asked[0])?.name;
  if (lacksFinalReads(events, consistency)) {
    const told = toldByRun(model ?? "", operations.length, { expectations: [failed ?? asked[0]!] });
    return historyData(header.scenario, operations, failed?.event === undefined ? told : { ...told, verdict: "fail" });
  }
  const isTransactional = model !== undefined && Object.hasOwn(transactionModels, model);
  const verdict = check(isTransactional ? events : operations, { consistency, model, budget: BUDGET, minimal: true });
  // The check is repeated only for the picture, so the run's verdict stands.
  const own = failed ?? asked[0];
  const ofRun = own && levelVerdictOf(own);
  if (header.model !== undefined && ofRun !== undefined && ofRun !== verdict.verdict) {
    const told = toldByRun(header.model, operations.length, { expectations: [own!] });
    return historyData(header.scenario, operations, { ...told, verdict: ofRun });
  }
  return historyData(header.scenario, operations, verdict, knownLevel(verdict.consistency)?.shows);
}

/** An expected violation passes. A failure without an event may be an expected violation that did not occur. */
const levelVerdictOf = ({ verdict, harm, event }: RunResult["expectations"][number]): Verdict["verdict"] | undefined =>
  harm === true ? "fail" : verdict === "fail" && event === undefined ? undefined : verdict;

/** The invocations that `explain` shows for a violated level. Empty if the model is a module, which the page does not have. */
export function counterexampleIn(trace: Trace, consistency: string): number[] {
  const events = eventsOf(trace);
  const { model, isOwn } = modelOfRun(trace, events);
  if (isOwn) return [];
  // Without the protocol's module, the model is recognized from the history, and may not have this level.
  const known = model ?? recognise(events);
  return known !== undefined && fits(consistency, anyModelOf(known)) ? counterexampleInvocations(events, { consistency, model: known, budget: BUDGET }) : [];
}

/** Checks a level that the run did not. Undefined if its model does not have that level, or is a module. */
export function levelVerdictIn(trace: Trace, consistency: string): Verdict | undefined {
  const events = eventsOf(trace);
  const { model = recognise(events), isOwn } = modelOfRun(trace, events);
  if (model === undefined || isOwn) return undefined;
  if (lacksFinalReads(events, consistency)) return undefined;
  try {
    return fits(consistency, anyModelOf(model)) ? check(events, { consistency, model, budget: BUDGET }) : undefined;
  } catch (error) {
    if (error instanceof CheckError) return undefined;
    throw error;
  }
}

/** `isOwn` if the model is the user's code, which the page does not have. */
export function modelOfRun({ header }: Trace, events: readonly HistoryEvent[]): { model?: string; isOwn: boolean } {
  const model = header.model ?? modelOfOldTrace(header, events);
  return model === undefined ? { isOwn: false } : { model, isOwn: header.isOwnModel ?? isModule(model) };
}

function modelOfOldTrace(header: Trace["header"], events: readonly HistoryEvent[]): string | undefined {
  const protocol = protocols[header.protocol];
  const isTransactional = events[0]?.f === "txn" && protocol?.transactions !== undefined;
  return modelNamed(header.source) ?? (isTransactional ? recognise(events) : (protocol?.model as string | undefined));
}

/** The model that a scenario names itself. */
function modelNamed(source: string): string | undefined {
  const model: unknown = new ScenarioDocument(source, "-").yaml.get("model");
  return typeof model === "string" ? model : undefined;
}

const isModule = (model: string): boolean => /[/\\]|\.[cm]?[jt]s$/.test(model);

/** A model of the user's own is a file, which is not here: what the run found by it stands. */
function toldByRun(model: string, operations: number, result: Pick<RunResult, "expectations"> | null): Verdict {
  const levels = result?.expectations.filter(({ name }) => isLevel(name)) ?? [];
  const told = levels.find((one) => levelVerdictOf(one) === "fail") ?? levels[0];
  const verdict = (told && levelVerdictOf(told)) ?? told?.verdict ?? "unknown";
  return { verdict, consistency: told?.name ?? "linearizable", model, algorithm: "none", operations, explored: 0, detail: told?.detail ?? "the run was not checked against this model" };
}

/** What the clients saw, with the versions that the protocol reported. */
export function eventsOf(trace: Trace): readonly HistoryEvent[] {
  const { nodes, clients } = trace.header;
  const { model } = modelOfRun(trace, []);
  const routes = model === undefined ? new RequestRoutes(nodes) : routesFor(model, nodes);
  const log = new HistoryLog(nodes.length, clients, routes);
  trace.forEach(log);
  return log.events;
}
