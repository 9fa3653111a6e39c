/**
 * Reports on a run's work, that is, the items such as jobs that a protocol accepts and should complete. A run that
 * leaves its work undone does not show that the protocol works, so its verdict is unknown.
 *
 * A *balance* counts the items of one kind of work: accepted, completed, still open, and overdue. A *clause* is a
 * sentence without its capital and period.
 */
import { completedText, openText } from "../../../explain/work.ts";
import { labelledInfo, metricsJson, type MetricValues } from "../../../metrics/index.ts";
import type { RunEnd } from "../../../metrics/kinds/gaps.ts";
import { latencyInfo } from "../../../metrics/latency.ts";
import { workMetric, workValues, type WorkBalance } from "../../../metrics/work/balance.ts";
import { WorkWatch } from "../../../metrics/work/watch.ts";
import type { ExpectationResult, RunResult } from "../../../result/result.ts";
import { PROGRESS_WITHIN } from "../../../scenario/format/expect.ts";
import { progressDeadlineOf } from "../../../scenario/outcome/deadlines.ts";
import { hasOnlyDefaultChecks } from "../../../scenario/protocol/added-guarantees.ts";
import { didYouMean, inputError } from "../../../scenario/reading/diagnostics.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import { outsiders } from "../../../world/endpoints.ts";
import { floorsFor } from "../../../metrics/outages/outage.ts";

export interface WorkDone {
  readonly balances: readonly WorkBalance[];
  /** All of the run's metrics, including those of its work. */
  readonly values: MetricValues;
  /** Why the run does not show that its work gets done, as a clause. */
  readonly undone: string | undefined;
}

export class RunWork {
  /** One observer of the trace for each kind of work that the protocol declares. */
  readonly sinks: readonly WorkWatch[];
  readonly #scenario: Scenario;

  constructor(scenario: Scenario) {
    this.#scenario = scenario;
    const { protocol, world } = scenario;
    // `outsiders` lists the endpoints outside the cluster, starting with the workload's clients.
    const clients = outsiders(world).slice(0, world.workload.clients);
    this.sinks = Object.entries(protocol.work ?? {}).map(
      ([name, work]) => new WorkWatch(name, work, world.options, clients, floorsFor(world.workload.timeout).partialNs),
    );
    for (const watch of this.sinks) watch.endpointNames = [...world.nodes, ...clients];
  }

  finish({ endNs, isFaultActive }: RunEnd, measured: MetricValues): WorkDone {
    const balances = this.sinks.flatMap((watch) => watch.balance(endNs, isFaultActive) ?? []);
    const values = { ...measured, ...workValues(this.#scenario.protocol.work, balances) };

    const declared = unfinishedByProtocol(this.#scenario, values);
    const problem = this.sinks.map((watch) => watch.problem).find((text) => text !== undefined);
    const late = balances.find(({ overdue }) => overdue > 0);
    const idle = balances.find(({ accepted, open }) => open === accepted);

    // The first reason that applies is reported: an observer's problem, overdue items, the protocol's own
    // `unfinished`, and work of which every accepted item is still open.
    let undone = problem;
    undone ??= late && openText(late.overdue, "overdue", late);
    undone ??= declared;
    undone ??= idle && completedText(idle);
    return { balances, values, undone };
  }
}

export function workResult({ balances, undone }: WorkDone): Pick<RunResult, "work" | "unfinished"> {
  const clause = undone ?? neverCompletedText(balances);
  return {
    ...(balances.length > 0 && { work: balances }),
    ...(clause !== undefined && { unfinished: asSentence(clause) }),
  };
}

/**
 * Calls the protocol's `unfinished` with the metrics, and turns its sentence into a clause. A duration can be read with
 * or without the suffix `Ns`. Reading an unknown metric throws an InputError.
 */
function unfinishedByProtocol({ protocol, protocolName }: Scenario, values: MetricValues): string | undefined {
  if (protocol.unfinished === undefined) return undefined;

  const checked = new Proxy({ ...values, ...metricsJson(values) } as MetricValues, {
    get(known, name) {
      if (typeof name === "symbol" || name in known || name === "toJSON") return Reflect.get(known, name);
      // A valid metric that this run has no value for reads as undefined.
      const plain = name.replace(/Ns$/, "");
      if ((labelledInfo(plain, protocol.metrics) ?? latencyInfo(plain)) !== undefined) return undefined;
      throw inputError(
        `the protocol ${protocolName}`,
        `\`unfinished\` reads the unknown metric \`${name}\`${didYouMean(name, Object.keys(values))}`,
        "Use a metric's name as in `expect`, such as jobs.done.count.",
      );
    },
  });

  const sentence = protocol.unfinished(checked);
  if (!sentence) return undefined;
  const withoutPeriod = String(sentence).replace(/\.$/, "");
  // Lowercase an ordinary first word, as in "Two jobs", but not one such as "TCP".
  return withoutPeriod.replace(/^\p{Lu}(?=\p{Ll}+ )/u, (first) => first.toLowerCase());
}

/** `faultsEndNs` is the time at which the last fault ended, or 0. */
type WorkEnd = RunEnd & { readonly faultsEndNs: number };

/** The verdict on a run's work. Nothing if the work got done. */
export function judgeWork(scenario: Scenario, work: WorkDone, end: WorkEnd): ExpectationResult[] {
  const { protocol } = scenario;
  if (protocol.unfinished === undefined && protocol.work === undefined) return [];

  const hasOnlyDefaults = hasOnlyDefaultChecks(scenario);
  const clause = hasOnlyDefaults ? untestedWork(work, end) : stalledWork(scenario, work, end);
  if (clause === undefined) return [];

  const remedy = hasOnlyDefaults ? "" : " If the stall is intended, add `progress: off` to `expect`.";
  const detail = `${asSentence(clause)} The run does not show that the protocol works.${remedy}`;
  return [{ name: "work", verdict: "unknown", detail }];
}

/** Without `expect`, the work is the run's main evidence, so any reason to doubt it counts. */
function untestedWork({ undone, balances }: WorkDone, { servesClients, isFaultActive }: RunEnd): string | undefined {
  // An active fault may have stopped the work. With clients, the `progress` check is skipped and already reports that.
  const mayHaveStopped = isFaultActive && !servesClients;
  return undone ?? neverCompletedText(balances) ?? (mayHaveStopped ? "a fault was still active at the end" : undefined);
}

/**
 * Beside `expect`, only a stall counts: as for `progress`, the work must have waited for longer than that check's
 * deadline, after the faults. A short run can end before a consumer group has even formed. A limit of the user's on the
 * open items replaces this check.
 */
function stalledWork(scenario: Scenario, { undone, balances }: WorkDone, end: WorkEnd): string | undefined {
  if (end.isFaultActive) return undefined;

  const faultFreeNs = end.endNs - end.faultsEndNs;
  // A protocol that declares only `unfinished` does not say how old its items are.
  const oldestNs = balances.length === 0 ? Infinity : Math.max(...balances.map((balance) => balance.oldestNs));
  const deadlineNs = progressDeadlineOf(scenario) ?? PROGRESS_WITHIN;
  if (Math.min(faultFreeNs, oldestNs) <= deadlineNs) return undefined;

  const backlogMetrics = balances.flatMap(({ name }) => [workMetric(name, "open"), workMetric(name, "overdue")]);
  const hasOwnLimit = scenario.expect.some((limit) => limit.type === "metric" && backlogMetrics.includes(limit.metric));
  return hasOwnLimit ? undefined : undone;
}

/** Work of which no item completed, as a clause. */
function neverCompletedText(balances: readonly WorkBalance[]): string | undefined {
  const balance = balances.find(({ completed }) => completed === 0);
  return balance && completedText(balance);
}

const asSentence = (clause: string): string => `${clause.charAt(0).toUpperCase()}${clause.slice(1)}.`;
