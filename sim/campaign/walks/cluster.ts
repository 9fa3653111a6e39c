/** A cluster to walk. It is generated like a run, so it stays within the protocol's `swarm` and the fixed settings. */
import { Stream } from "../../kernel/stream.ts";
import { ms } from "../../kernel/time.ts";
import { hasHandler } from "../../protocol/parts.ts";
import { isProgram } from "../../runtime/program.ts";
import { Dice } from "../../scenario/random/dice.ts";
import { InputError } from "../../scenario/reading/diagnostics.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { walkSetupOf, type WalkLimits, type WalkSetup } from "../../walk/setup.ts";
import type { RunContext } from "../swarm/context.ts";
import { compact, isFields, omit, time, type Fields, type SwarmData } from "../swarm/data.ts";
import { toleratedBy } from "../swarm/faults/twins.ts";
import { generateBase, type Generation } from "../swarm/generate.ts";
import type { CheckPlan } from "../checks/changes.ts";
import { isOwnProtocol } from "../checks/ownership.ts";
import type { AdditionalChecks } from "../jobs/job.ts";
import { planChecks } from "../checks/plan.ts";
import { commandItems, walkCommands } from "./commands.ts";
import { assumedLimitNs } from "../long-faults/timers.ts";

export interface WalkedCluster {
  readonly setup: WalkSetup;
  /** A scenario without operations, crashes and timing. */
  readonly data: SwarmData;
  readonly losesMessages: boolean;
  readonly checks: AdditionalChecks;
  /** The checks that the protocol guarantees if these faults are added, written like `expect`. */
  expectWith(faults: readonly Fields[]): Fields;
}

/** In timescales. Generated runs hold messages for longer, and have faults for longer. */
const MAX_DELAY = 5;
const HORIZON = 12;
const MAX_ATTEMPTS = 8;
/** A protocol that excludes one of these assumes a bound on delays. */
export const DELAYS = ["clog", "slow"];
/** A walk's clients ignore these settings, so a protocol that declares one may rely on what a walk does not keep. */
const IGNORED_WORKLOAD = ["network", "inTurn", "crossShard", "values", "script"];
const TWIN_SHARE = 0.9;
const FIRST_TWIN_SHARE = 0.7;

/** Undefined if this seed has no valid cluster that can be walked. */
export function walkedCluster(
  generation: Generation,
  seed: number,
  parse: (data: SwarmData) => Scenario,
): WalkedCluster | undefined {
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
    const { context, base } = generateBase({ ...generation, kind: "usual" }, seed, attempt);
    if (!DELAYS.every(context.allows) || (context.plan.faultsFromMs ?? 0) > 0) continue;
    if (IGNORED_WORKLOAD.some((key) => isDeclared(context, key) && base.workload?.[key])) continue;
    try {
      return clusterOf(context, base, new Dice(new Stream(`${seed}/walks/cluster`)), parse);
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
    }
  }
  return undefined;
}

function clusterOf(
  context: RunContext,
  base: SwarmData,
  dice: Dice,
  parse: (data: SwarmData) => Scenario,
): WalkedCluster {
  const { protocol, allows, timescaleMs, plan } = context;
  const isOrdered = base.network?.["fifo"] === true;
  const losesMessages = !isOrdered && allows("flaky");
  const horizonMs = Math.min(plan.faultsEndMs ?? Infinity, (losesMessages ? HORIZON : MAX_DELAY) * timescaleMs);
  const twins = twinsOf(context, dice);
  const data = {
    ...omit(base, ["network", "clocks", "disk", "cpu", "workload"]),
    ...compact({
      network: { fifo: isOrdered || undefined },
      workload: base.workload && workloadOf(context, base.workload, dice),
      faults: twins.length > 0 ? [{ at: "0s", twin: twins }] : undefined,
    }),
  } as SwarmData;
  const planWith = (faults: readonly Fields[]): CheckPlan => {
    const all = [...(data.faults ?? []), ...likeWalks(context, horizonMs), ...faults];
    return planChecks({ purpose: "walk", protocol, data: { ...data, faults: all } });
  };
  const expectWith = (faults: readonly Fields[]): Fields => planWith(faults).expect;
  const commands = commandItems(context, dice);
  const { expect, gaps } = planWith(commands);
  const survives = (crash: string | undefined): boolean =>
    JSON.stringify(expectWith([...commands, { at: "1ms", for: "1ms", crash }])) === JSON.stringify(expect);
  const limits: WalkLimits = {
    horizonNs: ms(Math.floor(horizonMs)),
    longTimersNs: allows("longFaults") ? assumedLimitNs(protocol, context.options, timescaleMs) : 0,
    hasLongWaits: context.scaledToMs !== undefined,
    maxDelayNs: ms(Math.floor(MAX_DELAY * timescaleMs)),
    crashingNodes: survives(context.nodes[0]) ? crashingNodes(context, isOrdered, survives("all")) : 0,
    duplicates: allows("duplicate") && !isOrdered,
    delaysClients: allows("clientFaults"),
    delaysSyncs: allows("diskStall") && allows("diskSlow"),
  };
  const faults = [...(data.faults ?? []), ...commands];
  const scenario = parse({ ...data, ...(faults.length > 0 && { faults }), expect });
  const setup = walkSetupOf(scenario, limits, walkCommands(scenario, commands));
  return { setup, data, losesMessages, expectWith, checks: checksOf({ expect, gaps }, scenario) };
}

/** Restarts in quick succession amount to a power loss. A walk does not report broken connections. */
function crashingNodes({ protocol, allows, nodes }: RunContext, isOrdered: boolean, survivesAll: boolean): number {
  if (!allows("crash") || !allows("restart") || (isOrdered && hasHandler(protocol, "onDisconnect"))) return 0;
  return allows("powerLoss") && survivesAll ? Infinity : (nodes.length - 1) >> 1;
}

/** The faults that could have the effects of a walk. A guarantee that any of them withdraws is not checked. */
function likeWalks({ allows, protocol }: RunContext, horizonMs: number): Fields[] {
  const faults: readonly (readonly [feature: string, Fields])[] = [
    ["clog", { clog: "all" }],
    ["slow", { slow: { nodes: "all", by: time(horizonMs) } }],
    ["partition", { partition: ["minority", "rest"] }],
    ["isolate", { isolate: "random" }],
    ["flaky", { flaky: { nodes: "all", loss: "50%" } }],
    ["duplicate", { duplicate: { nodes: "all", rate: "20%" } }],
    ["clientFaults", { clog: "c1" }],
    ["diskStall", { diskStall: "all" }],
  ];
  const isUsed = (feature: string): boolean => allows(feature) && protocol.commands?.[feature] === undefined;
  return faults.flatMap(([feature, item]) => (isUsed(feature) ? { at: "0s", for: time(horizonMs), ...item } : []));
}

const checksOf = ({ expect, gaps }: CheckPlan, scenario: Scenario): AdditionalChecks => ({
  additional: "walks",
  checked: Object.keys(expect),
  checkGaps: isOwnProtocol(scenario) ? gaps.map((gap) => ({ ...gap, isOwn: true })) : gaps,
});

function twinsOf(context: RunContext, dice: Dice): string[] {
  const { nodes, swarm, allows } = context;
  if (!allows("twin") || swarm.actions?.["twin"] !== undefined || !dice.chance(TWIN_SHARE)) return [];
  return (dice.chance(FIRST_TWIN_SHARE) ? nodes : dice.shuffle(nodes)).slice(0, Math.max(0, toleratedBy(context)));
}

const isDeclared = ({ swarm, plan }: RunContext, key: string): boolean =>
  (swarm.workload?.[key] ?? plan.workload?.[key]) !== undefined;

/** A few clients that contend for one or two keys, unless the protocol says how many there are. */
function workloadOf(context: RunContext, generated: Fields, dice: Dice): Fields {
  const { protocol } = context;
  const { clients, keys, operations, txn, target, timeout, retry } = generated;
  const count = txn === undefined ? dice.pick([1, 1, 1, 1, 1, 2]) : 2;
  const declaredCount = isDeclared(context, "keys") && isFields(keys) ? Number(keys["count"] ?? count) : count;
  return compact({
    clients: isDeclared(context, "clients") ? clients : dice.pick(isProgram(protocol.client) ? [2, 3] : [3, 4]),
    keys: { count: Math.min(count, declaredCount) },
    operations,
    txn,
    target,
    timeout,
    retry,
  });
}
