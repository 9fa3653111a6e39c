/**
 * Faults that some runs get besides their patterns, each for one sort of bug. Every function here decides whether the
 * run gets its faults, and otherwise returns none. Times are as in `patterns.ts`.
 */
import { ms } from "../../../kernel/time.ts";
import type { AnyProtocol } from "../../../protocol.ts";
import { hasHandler } from "../../../protocol/parts.ts";
import { acceptsAnyMessage } from "../../../runtime/any-message.ts";
import { FAILURE_NS } from "../../../world/disk/disk.ts";
import { hasDurableFields } from "../../../world/faults/unpersisted.ts";
import type { FaultWindow, RunContext } from "../context.ts";
import { isFields, millisecondsOf, type Fields, type SwarmData } from "../data.ts";
import { factor } from "../design.ts";
import { lateCopies } from "./late-copies.ts";
import * as patterns from "./patterns.ts";
import type { Stage } from "./patterns.ts";
import { backlogOnFullDisk, crashesAfterMissedPersist } from "./reactions.ts";
import { routesOf } from "./traffic.ts";
import { isAllowed } from "./stage.ts";

export const FINAL_POWER_LOSS = factor("final power loss", ["none", "none", "none", "none", "at once", "after a rest"]);
/** In timescales. */
const REST = 5;
const MISSED_PERSIST_SHARE = 0.7;
const BACKLOG_SHARE = 0.5;
const SCALED_DELAY_SHARE = 0.75;
/** The share of the usual and churn runs that have late copies of messages in place of their patterns. */
const LATE_COPY_SHARE = 0.15;

/** All nodes crash. Whatever state the other faults have led to, every node must then recover it from its disk. */
export function finalPowerLoss({ allows, choose }: RunContext, stage: Stage, rest: number): Fields[] {
  if (choose(FINAL_POWER_LOSS) === "none") return [];
  if (!stage.kinds.includes("crash") || !allows("powerLoss")) return [];

  const until = stage.until + Math.floor(rest);
  const start = until - stage.dice.whole(10, 40);
  return patterns.fault({ ...stage, until }, start, Infinity, { crash: "all" });
}

/**
 * The idle time between the other faults and a final power loss. The nodes catch up meanwhile, and no later write
 * syncs what they forgot to.
 */
export function restBeforePowerLossMs(context: RunContext, { untilMs }: FaultWindow): number {
  const { allows, choose, plan, timescaleMs } = context;
  if (choose(FINAL_POWER_LOSS) !== "after a rest") return 0;
  if (!allows("crash") || !allows("powerLoss")) return 0;

  const restMs = Math.ceil(REST * timescaleMs);
  return untilMs + restMs <= (plan.faultsEndMs ?? Infinity) ? restMs : 0;
}

/** Crashes a node after a handler has changed a durable field without persisting it. */
export function missedPersistItems(context: RunContext, stage: Stage): Fields[] {
  if (!hasDurableFields(context.protocol)) return [];
  // Under a limit on the number of faults, those that may never start would displace others.
  if (context.maxFaults !== undefined) return [];
  if (!stage.dice.chance(MISSED_PERSIST_SHARE)) return [];

  return crashesAfterMissedPersist(stage).filter((item) => isAllowed(item, context, stage));
}

/** A second copy of a rare message arrives late. The run gets all of these items or none. */
export function lateCopyItems(context: RunContext, { network }: SwarmData, stage: Stage): Fields[] {
  const { protocol, profile, kind, maxFaults } = context;
  const mayCopy = network?.["fifo"] !== true && stage.scene.nodes.length > 1 && maxFaults === undefined;
  const suitsKind = kind === "usual" || kind === "churn";
  if (!mayCopy || !suitsKind || !stage.dice.chance(LATE_COPY_SHARE)) return [];

  const rareTypes = routesOf(protocol, profile.routes).rare.map(({ message }) => message);
  if (rareTypes.length === 0 && !acceptsAnyMessage(protocol)) return [];

  const items = lateCopies(stage, rareTypes.length > 0 ? rareTypes : undefined);
  return items.every((item) => isAllowed(item, context, stage)) ? items : [];
}

/**
 * A paused node meets its backlog with a full disk. That is only useful if a sync can complete between a failed write
 * and its error, and the protocol has a handler for either.
 */
export function backlogItems(protocol: AnyProtocol, { disk }: SwarmData, stage: Stage): Fields[] {
  if (!hasHandler(protocol, "onSynced") && !hasHandler(protocol, "onDiskError")) return [];

  const syncMs = isFields(disk) ? millisecondsOf(disk["sync"]) : undefined;
  const isSyncFaster = syncMs !== undefined && ms(syncMs) < FAILURE_NS;
  const hasKinds = stage.kinds.includes("pause") && stage.kinds.includes("diskFull");
  return isSyncFaster && hasKinds && stage.dice.chance(BACKLOG_SHARE) ? backlogOnFullDisk(stage) : [];
}

/**
 * Slows the network and the disks in a run that is scaled to a long timer. Beside a timer of 30 s, a message or a sync
 * takes no time, so two timeouts would hardly ever race. These faults restore the usual proportions. They end with the
 * others, because the protocol's shorter timers may need a fast network.
 */
export function scaledDelays(context: RunContext, stage: Stage): Fields[] {
  const { dice, from, until } = stage;
  if (context.scaledToMs === undefined || !dice.chance(SCALED_DELAY_SHARE)) return [];

  const items = [
    { slow: { nodes: "all", by: dice.pick(["1ms..5ms", "1ms..10ms", "2ms..20ms"]) } },
    { diskSlow: { nodes: "all", by: dice.pick(["1ms..10ms", "5ms..20ms"]) } },
  ];
  return items
    .flatMap((item) => patterns.fault(stage, from, until, item))
    .filter((item) => isAllowed(item, context, stage));
}
