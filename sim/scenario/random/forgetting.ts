/**
 * Fault patterns for `random` faults, in which a node that took part in a decision crashes, or forgets it, before the
 * others learn of it.
 *
 * Each pattern gets a `Stage`: a phase of the run, the allowed kinds of fault, and the cluster. It divides the phase
 * into rounds, and returns the faults (`items`), or none if it cannot be used. `isWhole` keeps other faults out of the
 * phase. Times are in milliseconds. The order of the calls to `dice` decides which faults a seed produces.
 */
import type { Dice } from "./dice.ts";
import type { Plot, Stage } from "./gambit.ts";
import type { Item, Span } from "./schedule.ts";
import { drawEvent, turnsOf } from "./turns.ts";
import { majorityOf } from "./victims.ts";

/** The length of one round of a pattern: enough to elect a leader and serve some clients. */
const ROUND_MS: Span = [600, 1_100];
/** The length of a partition that is too short to trigger an election. */
const BRIEF_PARTITION_MS: Span = [30, 140];
/** The length of a crash that ends before other nodes detect it. */
const BRIEF_CRASH_MS: Span = [20, 60];

const NO_FAULTS: Plot = { items: [] };

interface Round {
  readonly at: number;
  readonly lasts: number;
}

type DiskFault = Pick<Item, "kind" | "params">;

/** Disk faults that keep a leader from persisting what it has sent. */
const LEADER_DISK_FAULTS: readonly DiskFault[] = [
  { kind: "diskSlow", params: { value: { nodes: "leader", by: "100ms..300ms" } } },
  { kind: "diskError", params: { value: "leader", beside: { pages: "clean", rate: "60%" } } },
];

const allows = ({ kinds }: Stage, ...needed: readonly string[]): boolean =>
  needed.every((kind) => kinds.includes(kind));

/** A crash that loses the node's unsynced writes. */
function crash(node: string, at: number, lasts: number): Item {
  return { at, lasts, kind: "crash", params: { value: node, beside: { lose: "unsynced" } } };
}

/** Partitions these nodes from the others. */
function partition(nodes: readonly string[], at: number, lasts: number): Item {
  return { at, lasts, kind: "partition", params: { value: [nodes, "rest"] } };
}

/**
 * The leader reaches only a minority for a moment, and then crashes. Either that minority is partitioned at once, or
 * the crash waits for the leader's next decision. The remaining nodes must continue without losing data.
 */
export function glimpse(stage: Stage, dice: Dice): Plot {
  const { nodes, hasLeader } = stage.scene;
  if (!hasLeader || nodes.length < 3 || !allows(stage, "partition", "crash")) return NO_FAULTS;

  const diskFault = dice.pick([undefined, ...LEADER_DISK_FAULTS.filter(({ kind }) => allows(stage, kind))]);
  // Ignore election events: the crash should wait for a decision of the leader.
  const decisions = stage.events.filter((event) => !/^(election|leader)\./.test(event));
  const trigger = decisions.length > 0 && dice.chance(0.4) ? dice.pick(decisions) : undefined;

  const rounds = turnsOf(stage.phase, ROUND_MS, dice);
  const items = rounds.flatMap((round) => glimpseRound(round, nodes, diskFault, trigger, dice));
  return { items, isWhole: dice.chance(0.7) };
}

function glimpseRound(
  { at, lasts }: Round,
  nodes: Stage["scene"]["nodes"],
  diskFault: DiskFault | undefined,
  trigger: string | undefined,
  dice: Dice,
): Item[] {
  const partitionMs = Math.min(dice.whole(...BRIEF_PARTITION_MS), Math.floor(lasts / 2));
  const minority = trigger === undefined ? dice.some(nodes, dice.whole(1, majorityOf(nodes) - 1)) : [];
  const items = [partition(["leader", ...minority], at, partitionMs)];
  if (diskFault !== undefined) items.push({ at, lasts: partitionMs, ...diskFault });

  const crashAt = at + partitionMs;
  const remainingMs = lasts - partitionMs;
  const crashMs = Math.min(dice.whole(...BRIEF_CRASH_MS), Math.floor(remainingMs / 2));
  let wait: Item["wait"];
  if (trigger !== undefined) {
    wait = {
      event: trigger,
      nth: 1,
      after: dice.whole(0, 5),
      between: [crashAt, crashAt + remainingMs],
      lasts: crashMs,
    };
  }
  items.push({ ...crash("leader", crashAt, crashMs), wait });

  if (minority.length > 0) items.push(partition(minority, crashAt, remainingMs));
  return items;
}

/**
 * Two halves are connected only through one bridge node, which crashes after a chosen event. It must remember what it
 * promised one half when the other contacts it. The leader also crashes regularly, to force new decisions.
 */
export function between(stage: Stage, dice: Dice): Plot {
  const { nodes, hasLeader } = stage.scene;
  if (stage.events.length === 0 || nodes.length < 3 || !allows(stage, "bridge", "crash")) return NO_FAULTS;

  // Only the disks of the `frail` nodes may be damaged permanently.
  const corruptsDisk = allows(stage, "bitrot") && stage.frail.length > 0 && dice.chance(0.3);
  const bridgeNode = dice.pick(corruptsDisk ? stage.frail : nodes);
  const others = dice.shuffle(nodes.filter((node) => node !== bridgeNode));
  const half = Math.ceil(others.length / 2);
  const event = drawEvent(stage, dice);
  const diskDelay = dice.pick(["20ms..60ms", "50ms..200ms"]);

  const inRounds: Item[] = [];
  for (const [index, { at, lasts }] of turnsOf(stage.phase, ROUND_MS, dice).entries()) {
    const crashMs = Math.min(dice.whole(...BRIEF_CRASH_MS), Math.floor(lasts / 3));
    const wait: Item["wait"] = { event, nth: 1, after: dice.whole(0, 40), between: [at, at + lasts], lasts: crashMs };
    inRounds.push(crash(hasLeader ? "leader" : dice.pick(others), at, crashMs));
    if (corruptsDisk && index === 1) {
      inRounds.push({ at, lasts: crashMs, kind: "bitrot", params: { value: bridgeNode, beside: { detected: true } } });
    }
    inRounds.push({ ...crash(bridgeNode, at, crashMs), wait });
  }

  const [from, until] = stage.phase;
  const wholePhase = { at: from, lasts: until - from };
  const sides = [others.slice(0, half), bridgeNode, others.slice(half)];
  const throughout: Item[] = [{ ...wholePhase, kind: "bridge", params: { value: sides } }];
  if (allows(stage, "diskSlow") && dice.chance(0.4)) {
    throughout.push({ ...wholePhase, kind: "diskSlow", params: { value: { nodes: bridgeNode, by: diskDelay } } });
  }
  return { items: [...throughout, ...inRounds], about: bridgeNode, isWhole: dice.chance(0.7) };
}

/**
 * The leader crashes, and the other nodes are partitioned into halves, often with duplicated messages. Neither half has
 * a majority, unless it counts a node twice or accepts exactly half.
 */
export function halves(stage: Stage, dice: Dice): Plot {
  const { nodes, hasLeader } = stage.scene;
  if (nodes.length < 3 || !allows(stage, "partition", "crash")) return NO_FAULTS;

  const duplicatesMessages = allows(stage, "duplicate") && dice.chance(0.7);
  const items: Item[] = [];
  for (const { at, lasts } of turnsOf(stage.phase, ROUND_MS, dice)) {
    items.push(crash(hasLeader ? "leader" : dice.pick(nodes), at, lasts));
    items.push(partition(dice.some(nodes, Math.floor(nodes.length / 2)), at, lasts));
    if (duplicatesMessages) {
      items.push({ at, lasts, kind: "duplicate", params: { value: { nodes: "all", rate: dice.share(60, 100) } } });
    }
  }
  return { items, isWhole: true };
}
