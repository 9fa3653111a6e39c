/** What verdicts on real histories cost: configurations, which do not depend on the machine, and the processor time on this one. */
import { decide, partsOf } from "../../sim/check/search/decide.ts";
import { check, type Model, models, operationsOf, readHistory, type Operation } from "../../sim/check/index.ts";
import { causalEdges } from "../../sim/check/causal.ts";
import { Layers } from "../../sim/check/order/layers.ts";
import { Past } from "../../sim/check/order/past.ts";
import { NOTHING, sourcesOf } from "../../sim/check/order/sources.ts";
import { Search } from "../../sim/check/search/search.ts";
import { porcupineText, publishedVerdicts, withoutPorcupineData } from "../check/porcupine-data.ts";
import { replicated } from "../check/replicated.ts";
import { type Simulation, simulate } from "../check/simulated.ts";
import { measureObjects, registerOperations, type Measured } from "./check-txn.ts";
import { median } from "./median.ts";

/** Ten clients on one register: a thousand operations, about ten of them open at a time. */
const tenClients: Simulation = { seed: 1, operations: 1000, rate: 200, clients: 10, latency: 0.025, trouble: [0, 0], effect: 0, cas: 0.2, guess: 0.5 };

const ROUNDS = 25;
const WARM_UP = 100;

/** Steps that Porcupine takes (calls of its model), measured once with a counter in them; undefined where it does not end. */
const porcupineSteps: { readonly [file: string]: number } = { "c01-ok": 58, "c01-bad": 37, "c10-ok": 1127, "c10-bad": 972, "c50-ok": 741_945 };

export interface CheckRow {
  readonly name: string;
  readonly operations: number;
  readonly verdict: string;
  /** Of all keys, and how many of them fail. */
  readonly keys: number;
  readonly failed: number;
  readonly explored: number;
  /** By the general search alone, without the fast way; -1 where its budget ended. */
  readonly searched: number;
  readonly checkMs: number;
  readonly decideMs: number;
  readonly steps: number | undefined;
}

const SEARCH_BUDGET = 200_000;

function rowOfFile(name: string, text: string): CheckRow {
  const recording = readHistory(text);
  return rowOf(name, operationsOf(recording.history, recording.lines), models[recording.model!]!);
}

function rowOf(name: string, operations: readonly Operation[], model: Model): CheckRow {
  const parts = partsOf(operations, model);
  const { failed, explored } = decide(parts, model, SEARCH_BUDGET, true);
  const { verdict } = check(operations, { model });
  return {
    name,
    operations: operations.length,
    verdict,
    keys: parts.size,
    failed: failed.length,
    explored,
    searched: bySearchAlone([...parts.values()], model),
    checkMs: timeOf(() => check(operations, { model })),
    decideMs: timeOf(() => decide(partsOf(operations, model), model, SEARCH_BUDGET, true)),
    steps: porcupineSteps[name],
  };
}

function bySearchAlone(parts: readonly (readonly Operation[])[], model: Model): number {
  const { fast: _, ...slow } = model;
  const searches = parts.map((part) => new Search(part, slow));
  const outcomes = searches.map((search) => search.run(SEARCH_BUDGET));
  return outcomes.includes("more") ? -1 : searches.reduce((sum, { explored }) => sum + explored, 0);
}

/** Milliseconds of processor time, because others may be using the machine; when all is compiled, for that is done by other threads meanwhile. */
function timeOf(act: () => unknown): number {
  for (let round = 0; round < WARM_UP; round += 1) act();
  const times = Array.from({ length: ROUNDS }, () => {
    const began = process.cpuUsage();
    act();
    const { user, system } = process.cpuUsage(began);
    return (user + system) / 1000;
  });
  return median(times);
}

/** Histories of ten clients by name. */
export const simulated: { readonly [name: string]: Simulation } = { "10 clients, values written once": tenClients, "10 clients, ten values over and over": { ...tenClients, values: 10 } };

/** Milliseconds of processor time, compiling included, of a verdict: told by a process that has given none before, which is the caller's business. */
export function firstMs(name: string): number {
  const operations = simulate(simulated[name]!);
  const began = process.cpuUsage();
  check(operations);
  const { user, system } = process.cpuUsage(began);
  return (user + system) / 1000;
}

export function checkRows(): CheckRow[] {
  if (withoutPorcupineData !== undefined) console.error(`Porcupine's histories are skipped: ${withoutPorcupineData}`);
  const verdicts = publishedVerdicts();
  const rows = Object.keys(verdicts).map((file) => rowOfFile(file.replace(/^.*\/|\.\w+$/g, ""), porcupineText(file)));
  const [etcd, others] = [rows.filter(({ name }) => name.startsWith("etcd")), rows.filter(({ name }) => !name.startsWith("etcd"))];
  const sum = (of: (row: CheckRow) => number): number => etcd.reduce((total, row) => total + of(row), 0);
  const total: CheckRow = {
    ...{ name: `etcd, ${etcd.length} logs in all`, operations: sum((row) => row.operations), verdict: "", keys: sum((row) => row.keys), failed: sum((row) => row.failed) },
    ...{ explored: sum((row) => row.explored), searched: etcd.some(({ searched }) => searched === -1) ? -1 : sum((row) => row.searched) },
    ...{ checkMs: sum((row) => row.checkMs), decideMs: sum((row) => row.decideMs), steps: undefined },
  };
  return [...others, ...(etcd.length > 0 ? [total] : []), ...Object.entries(simulated).map(([name, simulation]) => rowOf(name, simulate(simulation), models["kv"]!))];
}

export interface SessionRow extends Measured {
  readonly name: string;
  readonly operations: number;
  /** How often an operation was given a layer, over all sessions; -1 where nothing is. */
  readonly steps: number;
}

/** Levels that ask each session for an order of its own, and causal ones, on many operations: of one store, and of a replica for each client. */
export function* sessionRows(operations: number): Generator<SessionRow> {
  for (const clients of [10, 50]) {
    const ofReplicas = { seed: 1, operations, clients, keys: 1000, cas: 0, open: 0, wrong: 0, width: 1, kind: "causal" } as const;
    const histories = { "one store": operationsOf(registerOperations(operations, clients, 1000)), replicas: replicated(ofReplicas) };
    for (const [name, history] of Object.entries(histories)) {
      for (const measured of measureObjects(history, ["causal", "causalMemory", "pram"])) {
        yield { ...measured, name: `${clients} clients, ${name}, ${measured.level}`, operations, steps: measured.level === "causal" ? -1 : stepsOf(history, measured.level === "causalMemory") };
      }
    }
  }
}

function stepsOf(operations: readonly Operation[], isCausal: boolean): number {
  const sources = sourcesOf(operations, models["kv"]!);
  if (!("order" in sources)) return -1;
  const layers = new Layers(sources, isCausal ? Past.of(sources.order, causalEdges(sources)) : undefined);
  const isReader = (number: number): boolean => sources.source[number] !== NOTHING;
  for (const session of sources.order.sessions) for (const view of sources.order.viewsOf(session, isReader)) layers.explain(session, view.filter(isReader));
  return layers.steps;
}
