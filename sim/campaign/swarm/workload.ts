/** What the clients of a generated run do, and at what pace. */
import { modelOf, models } from "../../check/index.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { isProgram } from "../../runtime/program.ts";
import type { Dice } from "../../scenario/random/dice.ts";
import { operationsOf } from "../../scenario/workload/operations.ts";
import { singleOperations, transactionsOf } from "../../scenario/workload/transactions.ts";
import { burstStages, probes } from "./bursts.ts";
import type { FaultWindow, RunContext } from "./context.ts";
import { clientCount, compact, isFields, millisecondsOf, omit, time, type Fields } from "./data.ts";
import { factor, weighted, type Factor } from "./design.ts";
import { episodeBursts, hasEpisodes } from "./episodes.ts";
import type { Profile } from "./profile.ts";
import type { RunKind } from "./run-kinds.ts";
import { USUAL_RECOVERY } from "./timeline.ts";

/** Operations that create the data that the others act on. Every mix has the first that the protocol serves. */
const PRODUCERS = [
  "write",
  "put",
  "add",
  "increment",
  "enqueue",
  "send",
  "append",
  "push",
  "insert",
  "replace",
  "acquire",
];
const CLIENTS = factor<number>("clients", [1, 2, 2, 3, 3, 4]);
/** With 16 keys, most are written once, so no later write hides a lost one. */
const KEYS = factor<number>("keys", [1, 1, 1, 2, 2, 3, 6, 16]);
/** Few keys would make the history of a long run too hard to check. */
const KEYS_OF_LONG_RUN = factor("keys", [3, 3, 6, 16, 100]);
/** The operations of a burst must conflict. */
const KEYS_OF_EPISODES = factor("keys", [1, 1, 1, 2, 3]);
/** Each key has its own race. */
const KEYS_OF_TINY_RUN = factor("keys", [2, 8, 24, 24]);
const KEYS_OF_OUTLASTING_RUN = factor("keys", [1, 2, 6, 16, 16]);
const VALUES = factor("values", ["ascending", "descending", "repeated"]);
const TRANSACTIONS = factor("transactions", [false, false, false, false, true]);
const TARGET = factor("target", [undefined, "any", "any", "sticky"]);
const TARGET_WITH_LEADER = factor("target", [...TARGET.values, "leader"]);
/** A burst must reach several nodes. */
const TARGET_OF_BURSTS = factor("target", [undefined, "any", "any", "any"]);
const RETRY = factor("retry", ["never", "hedge", ...weighted([["retry", 5]])]);
/** In timescales. */
const RETRY_AFTER = factor("retry after", [0.15, 0.3, 0.6]);
/** Without a leader, an early retry competes with the attempt before it. A cluster may then complete nothing, at great cost. */
const WITHOUT_LEADER = [
  factor("retry", ["never", "never", "hedge", ...weighted([["retry", 6]])]),
  factor("retry after", [0.15, 0.6, 0.6, 1, 1]),
] as const;
const retryFactors = (hasLeader: boolean): readonly [Factor<string>, Factor<number>] =>
  hasLeader ? [RETRY, RETRY_AFTER] : WITHOUT_LEADER;
/** In timescales. A patient client still retries after several changes of leader. */
const PATIENCE = factor("patience", [3, 3, 10]);
/** Operations per timescale while faults occur. */
const LOAD = factor<number>("load", [2, 3, 5, 5, 8, 14]);
/** The operations of a long run while faults occur. */
const LONG_LOAD = factor("long load", [500, 800, 1_100]);
/** Operations per timescale, if the protocol or the user keeps a long run short. */
const MAX_LONG_LOAD = 35;
/** The most operations during a long outage. */
const MAX_OUTLASTING_LOAD = 120;
const STYLE = factor<string>(
  "style",
  weighted([
    ["think", 3],
    ["surges", 5],
    ["steady", 4],
    ["gaps", 4],
    ["bursts", 2],
    ["stops", 2],
  ]),
);
/** Nothing expires while clients keep renewing it. */
const STYLE_OF_OUTLASTING_RUN = factor("style", ["surges", "surges", "stops", "stops", "steady", "gaps"]);
const STYLE_OF_LONG_RUN = factor("style", ["steady", "steady", "steady", "gaps"]);
const CLIENTS_IN_CHURN = factor("clients", [2, 3, 4, 5]);
const KEYS_IN_CHURN = factor("keys", [1, 1, 1, 2, 4, 12]);
const LOAD_IN_CHURN = factor("load", [1, 2, 4, 7]);
const STYLE_IN_CHURN = factor("style", ["probes", "probes", "probes", "steady", "think"]);
/** `progress` needs several attempts by every client, and at every kind of operation. */
const RECOVERY_OPERATIONS = 20;
const WARM_UP_OPERATIONS = 10;
const MAX_STAGES = 16;
const DEFAULT_RETRY_MS = 200;
/** Operations in one surge. */
const SURGES = [15, 30, 50];
const MAX_SURGES = 3;

/** The factors of usual runs, and what the other kinds have in their place. */
const USUAL = { clients: CLIENTS, keys: KEYS, style: STYLE, load: LOAD };
const BY_KIND: { readonly [Kind in RunKind]?: { readonly [Name in keyof typeof USUAL]?: (typeof USUAL)[Name] } } = {
  long: { keys: KEYS_OF_LONG_RUN, style: STYLE_OF_LONG_RUN, load: LONG_LOAD },
  outlasting: { keys: KEYS_OF_OUTLASTING_RUN, style: STYLE_OF_OUTLASTING_RUN },
  tiny: { keys: KEYS_OF_TINY_RUN },
  phased: { keys: KEYS_OF_EPISODES },
  churn: { clients: CLIENTS_IN_CHURN, keys: KEYS_IN_CHURN, style: STYLE_IN_CHURN, load: LOAD_IN_CHURN },
};
const factorsOf = (kind: RunKind): typeof USUAL => ({ ...USUAL, ...BY_KIND[kind] });
const targetOf = (kind: RunKind, hasLeader: boolean): Factor<string | undefined> =>
  hasEpisodes(kind) || kind === "churn" ? TARGET_OF_BURSTS : hasLeader ? TARGET_WITH_LEADER : TARGET;
const listedFactors = ({ swarm }: AnyProtocol): [key: string, Factor][] =>
  Object.entries(swarm?.workload ?? {}).map(([key, listed]) => [key, factor(`workload.${key}`, listed)]);

export function workloadFactors(protocol: AnyProtocol, { hasLeader }: Profile, kind: RunKind): Factor[] {
  if (operationsOf(protocol).length === 0) return [];
  const listed = listedFactors(protocol);
  const usual = [
    ...Object.values<Factor>(factorsOf(kind)),
    ...(isRegister(protocol) || toleratesRepeats(protocol) ? [VALUES] : []),
    ...(transactionsOf(protocol).length > 0 ? [TRANSACTIONS] : []),
    ...(isProgram(protocol.client) ? [] : [targetOf(kind, hasLeader), ...retryFactors(hasLeader)]),
  ];
  return [...usual.filter(({ name }) => !listed.some(([key]) => key === name)), ...listed.map(([, one]) => one)];
}

/** The workload without its timing. Undefined if the protocol serves no operations. */
export function generateWorkload(context: RunContext, dice: Dice): Fields | undefined {
  const { protocol, plan, stated, kind, choose } = context;
  if (operationsOf(protocol).length === 0 || context.exact?.includes("workload") === true) return stated.workload;
  const listed = listedFactors(protocol).map(([key, one]) => [key, choose(one)]);
  const usual = {
    clients: choose(factorsOf(kind).clients),
    keys: { count: choose(factorsOf(kind).keys) },
    values: values(context, dice),
    ...operations(context, dice),
    ...requests(context, dice),
  };
  const generated: Fields = { ...usual, ...Object.fromEntries(listed), ...plan.workload };
  const fixed = stated.workload ?? {};
  const conflicts = [
    ...("script" in fixed ? ["clients", "keys", "operations", "txn", "think", "rate"] : []),
    ...("rate" in fixed || "bursts" in fixed || "arrivals" in fixed ? ["think"] : []),
    ...("think" in fixed ? ["rate"] : []),
    ...("retry" in fixed || "timeout" in fixed ? ["hedge"] : []),
    ...(context.allows("repeatedValues") || !repeats(generated["values"]) ? [] : ["values"]),
    ...("at" in fixed ? ["clients"] : []),
  ];
  const workload = compact({ ...omit(generated, conflicts), ...fixed });
  const isTransactional = isFields(workload["operations"]) && "txn" in workload["operations"];
  // The checkers of transactions need unique values.
  const unused = isTransactional || "txn" in fixed ? "values" : "txn";
  return unused in fixed ? workload : omit(workload, [unused]);
}

function values({ protocol, allows, choose }: RunContext, dice: Dice): Fields | undefined {
  const style = choose(VALUES);
  if (style === "repeated" && toleratesRepeats(protocol)) return { distinct: dice.pick([1, 2, 3, 5]) };
  return style === "descending" && isRegister(protocol) && allows("descendingValues")
    ? { descending: true }
    : undefined;
}

const repeats = (values: unknown): boolean => isFields(values) && "distinct" in values;
const isRegister = ({ model }: AnyProtocol): boolean => ["register", "cas-register", "kv"].includes(String(model));

/** Invariants and most checkers may rely on unique values. A set must not, and a linearizable register need not. */
function toleratesRepeats(protocol: AnyProtocol): boolean {
  const { model, promises = {}, invariants = [] } = protocol;
  return model === "set" || (isRegister(protocol) && "linearizable" in promises && invariants.length === 0);
}

function operations({ protocol, allows, choose }: RunContext, dice: Dice): Fields {
  const served = checkableOperations(protocol);
  const transactions = transactionsOf(protocol);
  if (transactions.length > 0 && (served.length === 0 || (allows("transactions") && choose(TRANSACTIONS)))) {
    const txn = { length: dice.pick(["1..2", "1..4", "3..5"]), model: dice.pick(transactions) };
    return { operations: { txn: 1 }, txn, keys: { count: dice.pick([1, 2, 3, 6]) } };
  }
  const producer = PRODUCERS.find((f) => served.includes(f));
  const chosen = served.filter(
    (f) => f === producer || producer === undefined || dice.chance(f === "read" ? 0.9 : 0.75),
  );
  // Only a read sees a wrong value, and the next write replaces it.
  const weightsOf = (f: string): number[] =>
    f === producer ? [2, 2, 4] : f === "read" ? [1, 2, 4, 4, 8] : [1, 2, 2, 4];
  const weights = chosen.map((f) => [f, dice.pick(weightsOf(f))]);
  return { operations: Object.fromEntries(weights) };
}

/** The single operations that the protocol serves and its model defines. */
function checkableOperations(protocol: AnyProtocol): string[] {
  const served = singleOperations(protocol);
  const { model } = protocol;
  const known = typeof model === "string" ? Object.hasOwn(models, model) && modelOf(model) : model;
  const { functions, anyFunction } = (known || {}) as { functions?: readonly string[]; anyFunction?: boolean };
  const defined = served.filter((f) => anyFunction === true || functions?.includes(f) !== false);
  return defined.length > 0 ? defined : served;
}

/** Where clients send requests, and how soon they send them again. */
function requests({ protocol, profile, stated, kind, timescaleMs, allows, choose }: RunContext, dice: Dice): Fields {
  const timeout = time(Math.max(1_000, (kind === "churn" ? choose(PATIENCE) : 3) * timescaleMs));
  if (isProgram(protocol.client)) {
    // The settings of `network` do not apply to clients, and a program's messages may be all that the protocol sends.
    const duplicate =
      dice.chance(0.25) && allows("duplicate") && allows("datagrams") ? dice.pick(["5%", "30%"]) : undefined;
    const loss = dice.chance(0.15) && allows("flaky") ? "2%" : undefined;
    return { timeout, network: compact({ duplicate, loss }) };
  }
  const target = choose(targetOf(kind, profile.hasLeader));
  const [policy, after] = retryFactors(profile.hasLeader);
  // Early retries on top of a heavy load can congest a protocol so much that nothing completes.
  const isBusy = kind === "tiny" || kind === "long";
  // A stated network may be so slow that the generated delays would repeat every request.
  const leastMs = "network" in stated ? DEFAULT_RETRY_MS : 0;
  const afterMs = Math.max(leastMs, timescaleMs * (isBusy ? 1 : choose(after)));
  const retry = { after: time(afterMs), backoff: time(timescaleMs / 30), max: time(timescaleMs / 2) };
  // A client that does not retry follows no redirects, and may never find a primary that is not a `leader`.
  const needsRedirects = (protocol.client?.target ?? "any") !== "any" && !profile.hasLeader;
  const retries =
    ((choose(policy) !== "never" || needsRedirects) && allows("retries")) || "progress" in (stated.expect ?? {});
  const hedges = retries && allows("hedging") && !isBusy && choose(policy) === "hedge";
  const hedge = hedges ? { after: time(afterMs * dice.pick([0.02, 0.1, 0.5])) } : undefined;
  // Without retries, a request that is redirected does not complete.
  return { target: !retries && profile.hasLeader ? "leader" : target, timeout, retry: retries && retry, hedge };
}

interface Schedule {
  readonly window: FaultWindow;
  readonly untilMs: number;
  readonly faults: readonly Fields[];
}

/** Operations per millisecond while faults occur. */
function loadOf({ kind, choose, timescaleMs }: RunContext, { fromMs, untilMs }: FaultWindow): number {
  if (kind === "long") return Math.min(choose(LONG_LOAD) / (untilMs - fromMs), MAX_LONG_LOAD / timescaleMs);
  const perMs = choose(factorsOf(kind).load) / timescaleMs;
  return kind === "outlasting" ? Math.min(perMs, MAX_OUTLASTING_LOAD / (untilMs - fromMs)) : perMs;
}

/** When operations are invoked. They stop at `untilMs`, which may be before or after the end of the faults. */
export function generatePace(
  context: RunContext,
  workload: Fields,
  { window, untilMs, faults }: Schedule,
  dice: Dice,
): Fields {
  if (["rate", "think", "script"].some((key) => key in workload) || workload["clients"] === 0) return {};
  const { timescaleMs } = context;
  const [perMs, style] = [loadOf(context, window), context.choose(factorsOf(context.kind).style)];
  const { restMs = 0 } = window;
  const isRecovering = untilMs > window.untilMs + restMs;
  const recoveryPerMs = RECOVERY_OPERATIONS / Math.min(untilMs - window.untilMs - restMs, USUAL_RECOVERY * timescaleMs);
  const steady = Math.max(perMs, WARM_UP_OPERATIONS / window.untilMs, isRecovering ? recoveryPerMs : 0);
  if (["bursts", "arrivals", "from"].some((key) => key in workload)) return { rate: rateOf(steady) };
  if (style === "think" && !hasEpisodes(context.kind)) {
    const meanMs = clientCount(workload) / Math.min(steady, 5 / timescaleMs);
    return { think: `${time(meanMs / 10)}..${time(2 * meanMs)}` };
  }
  const totalMs = Math.min(untilMs, window.untilMs) - window.fromMs;
  const changesMs = faults.flatMap(changesOf).map((atMs) => atMs - window.fromMs);
  const stages = [
    ...(window.fromMs > 0
      ? [
          [
            window.fromMs,
            context.kind === "tiny" ? 0 : Math.max(perMs / 2, WARM_UP_OPERATIONS / window.fromMs),
          ] as const,
        ]
      : []),
    ...(hasEpisodes(context.kind)
      ? burstStages(episodeBursts(context, window, context.choose(factorsOf(context.kind).keys), dice), window)
      : style === "probes"
        ? burstStages(probes(context, faults.flatMap(changesOf), dice), window)
        : style === "surges"
          ? surges(totalMs, changesMs, timescaleMs, dice)
          : stagesDuringFaults(style, totalMs, { perMs, timescaleMs }, dice)),
    ...(restMs > 0 ? [[restMs, 0] as const] : []),
  ];
  const rate = stages.map(([lengthMs, perMs]) => ({ for: time(lengthMs), rate: rateOf(perMs) }));
  // Random arrivals would leave some tiny runs without any operation.
  const arrivals = context.kind === "tiny" && { arrivals: "regular" };
  return { rate: isRecovering ? [...rate, { rate: rateOf(recoveryPerMs) }] : rate, ...arrivals };
}

const rateOf = (perMs: number): string =>
  `${Number((1_000 * perMs).toPrecision(2))
    .toFixed(4)
    .replace(/\.?0+$/, "")}/s`;

/**
 * A steady load, or bursts between idle gaps. Under a steady load the next write soon repairs what an earlier one left
 * undone, such as a missed sync.
 */
function stagesDuringFaults(
  style: string,
  totalMs: number,
  { perMs, timescaleMs }: { readonly perMs: number; readonly timescaleMs: number },
  dice: Dice,
): (readonly [number, number])[] {
  if (totalMs < 1) return [];
  if (style === "steady") return [[Math.floor(totalMs), perMs]];
  if (style === "stops") {
    const busyMs = Math.ceil(totalMs * dice.between(0.2, 0.8));
    return [
      [busyMs, perMs],
      [Math.max(1, Math.floor(totalMs - busyMs)), 0],
    ];
  }
  const unitMs = Math.max(timescaleMs, totalMs / MAX_STAGES);
  const stages: (readonly [number, number])[] = [];
  for (let leftMs = Math.floor(totalMs), isBusy = dice.chance(0.7); leftMs > 0; isBusy = !isBusy) {
    const units = isBusy && style === "bursts" ? dice.between(0.05, 0.2) : dice.between(0.5, 2);
    const lengthMs = Math.min(leftMs, Math.ceil(unitMs * units));
    stages.push([lengthMs, isBusy ? perMs * (style === "bursts" ? 8 : 1.5) : 0]);
    leftMs -= lengthMs;
  }
  return stages;
}

/** The times at which a fault or a command starts and ends, unless it waits for an event. */
function changesOf(item: Fields): number[] {
  const [atMs, forMs] = [millisecondsOf(item["at"]), millisecondsOf(item["for"])];
  return atMs === undefined ? [] : forMs === undefined ? [atMs] : [atMs, atMs + forMs];
}

/**
 * Many operations right after some of the changes, and none in between. They build a backlog on a node that is cut off,
 * and observe states that last only a few message delays.
 */
function surges(
  totalMs: number,
  changesMs: readonly number[],
  timescaleMs: number,
  dice: Dice,
): (readonly [number, number])[] {
  if (totalMs < 1) return [];
  const inWindow = changesMs.filter((atMs) => atMs >= 0 && atMs < totalMs - 1);
  const startsMs = dice.some(inWindow.length > 0 ? inWindow : [0], MAX_SURGES).sort((a, b) => a - b);
  const [lengthMs, operations] = [timescaleMs * dice.pick([0.5, 1, 2.5]), dice.pick(SURGES)];
  const stages = startsMs.flatMap((atMs, index) => {
    const untilNextMs = (startsMs[index + 1] ?? totalMs) - atMs;
    return [[Math.min(lengthMs, untilNextMs), operations / lengthMs] as const, [untilNextMs - lengthMs, 0] as const];
  });
  return [[startsMs[0] as number, 0] as const, ...stages].filter(([stageMs]) => stageMs >= 1);
}
