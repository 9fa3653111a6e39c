/** Regions, limited bandwidth and overload. Each is sized to the protocol's timeouts, so that progress stays possible. */
import { NS_PER_MS } from "../../../kernel/time.ts";
import { isProgram } from "../../../runtime/program.ts";
import type { Dice } from "../../../scenario/random/dice.ts";
import type { RunContext } from "../context.ts";
import { omit, time, type Fields, type SwarmData } from "../data.ts";
import { durationsOf } from "../timescale.ts";
import { WARM_UP } from "../outline.ts";
import { rateOf } from "../workload/pace.ts";
import { isLoaded } from "./runs.ts";
import { toleranceOf } from "../../../scenario/contract/sufficiency.ts";

const REGIONS = ["eu", "us", "ap"];
/** The choices for the one-way latency between two regions, in timescales. */
const DISTANCES = [0.02, 0.05, 0.1];

const VALUE_BYTES = 1_024;
/** The number of operations per timescale when the bandwidth is limited. */
const OPERATIONS_ON_SLOW_LINKS = 3;
/** The share of a link that one copy of every operation's value would use. */
const LINK_SHARES = [0.05, 0.1];

/** The number of messages that a node can handle in one timescale. */
const MESSAGES = 200;
/** The steady load and the burst's load, as shares of the capacity. */
const LOAD = { steady: 0.3, burst: 3 };
/** The length of the burst, in timescales. */
const BURST = 2;
/** How many timescales the backlog takes to drain: the burst's work, doubled by retries, over the spare capacity. */
const DRAIN = (2 * LOAD.burst * BURST) / (1 - 2 * LOAD.steady);
/** The workload uses many keys, because a backlog on a few would be too hard to check. */
const KEYS = { count: 1_000 };
/** More than `most` heartbeats per timescale would use up the capacity. A delay below `shortestMs` is for batching. */
const HEARTBEATS = { most: 50, shortestMs: 50 };

/**
 * Whether heartbeats alone may overload a node. With a timeout of 30 s, a message takes 150 ms to handle, so heartbeats
 * every 50 ms would never drain.
 */
function mayHeartbeatsSaturate({ protocol, options, timescaleMs, scaledToMs }: RunContext): boolean {
  const isFast = ({ delayNs }: { delayNs: number }): boolean =>
    delayNs > 0 && HEARTBEATS.most * Math.max(HEARTBEATS.shortestMs, delayNs / NS_PER_MS) < timescaleMs;
  return scaledToMs !== undefined || durationsOf(protocol, options).some(isFast);
}

export function spreadOverRegions(cluster: Fields): Fields {
  const { nodes } = cluster;
  if (typeof nodes !== "number" || nodes < 2) return cluster;
  const sizes = REGIONS.slice(0, nodes).map((region, at) => [region, Math.ceil((nodes - at) / REGIONS.length)]);
  return { nodes: Object.fromEntries(sizes) };
}

/** How much longer than usual clients may have to wait. */
export const backlogMs = (context: RunContext, guarantee: string): number =>
  guarantee === "progress" && context.liveness?.condition === "overload" && !mayHeartbeatsSaturate(context)
    ? DRAIN * context.timescaleMs
    : 0;

export function withCondition(context: RunContext, data: SwarmData, dice: Dice): SwarmData {
  const { liveness, protocol, stated, timescaleMs, exact = [] } = context;
  if (liveness === undefined || liveness.condition === "plain" || data.workload === undefined) return data;
  if (isLoaded(liveness) && mayHeartbeatsSaturate(context)) return data;
  const retry = { after: time((2 * timescaleMs) / 3), backoff: time(timescaleMs / 30), max: time(2 * timescaleMs) };
  const backsOff = { ...omit(data.workload, ["hedge"]), ...(!isProgram(protocol.client) && { retry }) };
  const workload = exact.includes("workload") ? data.workload : { ...backsOff, ...stated.workload };
  return { regions, bandwidth, overload }[liveness.condition](context, { ...data, workload }, dice);
}

function regions({ zones, timescaleMs }: RunContext, data: SwarmData, dice: Dice): SwarmData {
  const pairs = zones.flatMap((from, at) => zones.slice(at + 1).map((to) => `${from}-${to}`));
  const latencies = pairs.map((pair) => [pair, time(timescaleMs * dice.pick(DISTANCES))]);
  return pairs.length === 0 ? data : { ...data, network: { ...data.network, zones: Object.fromEntries(latencies) } };
}

function bandwidth({ timescaleMs }: RunContext, data: SwarmData, dice: Dice): SwarmData {
  const perMs = OPERATIONS_ON_SLOW_LINKS / timescaleMs;
  const kbps = Math.ceil((8 * VALUE_BYTES * perMs) / dice.pick(LINK_SHARES));
  const load = { rate: rateOf(perMs), keys: KEYS, values: { size: `${VALUE_BYTES}B` } };
  return {
    ...data,
    network: { ...data.network, bandwidth: `${kbps}kbps` },
    workload: { ...omit(data.workload!, ["think"]), ...load },
  };
}

function overload(context: RunContext, data: SwarmData): SwarmData {
  const { protocol, timescaleMs } = context;
  const capacityPerMs = MESSAGES / timescaleMs / toleranceOf(protocol, context).messagesPerOperation;
  const steady = rateOf(LOAD.steady * capacityPerMs);
  const rate = [
    { for: time(WARM_UP * timescaleMs), rate: steady },
    { for: time(BURST * timescaleMs), rate: rateOf(LOAD.burst * capacityPerMs) },
    { rate: steady },
  ];
  return {
    ...omit(data, ["disk"]),
    network: omit(data.network ?? {}, ["latency"]),
    cpu: { perMessage: time(timescaleMs / MESSAGES) },
    workload: { ...omit(data.workload!, ["think"]), rate, keys: KEYS },
  };
}
