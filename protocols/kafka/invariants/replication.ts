/**
 * Safety of replication, with the names from the TLA+ specification of KIP-966. The ISR is a partition's in-sync
 * replicas, and the ELR the replicas outside it that may still be elected. Completeness checks only the last committed
 * batch, and log matching covers the batches before it.
 *
 * `view.shown(node)` is a node's visible state. A controller shows the `image`, its versioned metadata of all
 * brokers and partitions. An `incarnation` identifies one start of a broker. A `Breach` is a violation's message
 * and nodes.
 */
import type { Breach, Invariant, NodeId, View } from "../../../sim/protocol.ts";
import { endOf, positionOf, type Batch } from "../batch.ts";
import { logIn, type Shown } from "../state.ts";
import { EMPTY_IMAGE, type Image, type MutableTable, type PartitionInfo } from "../topics.ts";
import { onCommit, type Committed } from "./committed.ts";

/** A leader writes each offset once in its epoch, so the offset and the epoch identify a batch. */
const isSameBatch = (a: Batch | undefined, b: Batch): boolean =>
  a === b || (a?.offset === b.offset && a.epoch === b.epoch);

interface CompletenessMemory {
  /** The newest metadata that any controller has shown. */
  image: Image;
  /** By partition: the last committed batch, and its position in the log. */
  readonly last: MutableTable<{ readonly batch: Batch; readonly position: number }>;
}

/** The broker's role in words, or undefined if the invariant does not apply to it. */
type RoleOf = (info: PartitionInfo, broker: NodeId) => string | undefined;

/**
 * A breach if a broker for which `roleOf` returns a role lacks the partition's last committed batch. A broker is
 * skipped if it is down, or has restarted and not registered again (the incarnations differ): it cannot act in its
 * old role.
 */
function findIncomplete(
  memory: CompletenessMemory,
  partition: string,
  roleOf: RoleOf,
  view: View<Shown>,
): Breach | undefined {
  const last = memory.last[partition];
  const info = memory.image.partitions[partition];
  if (last === undefined || info === undefined) return undefined;

  for (const broker of info.replicas) {
    const role = roleOf(info, broker);
    if (role === undefined || !view.isUp(broker)) continue;
    const shown = view.shown(broker)!;
    const log = logIn(shown, partition);
    if (log === undefined || shown.incarnation !== memory.image.brokers[broker]?.incarnation) continue;
    if (isSameBatch(log.at(last.position), last.batch)) continue;

    const end = shown.ends[partition]!;
    const committed = endOf(last.batch);
    const lacks = end < committed ? `its log ends at offset ${end}` : "its log has other records there";
    return {
      message: `${partition} is committed up to offset ${committed} and ${broker} is ${role}, but ${lacks}`,
      nodes: [broker],
    };
  }
  return undefined;
}

/** Builds the invariant that every broker for which `roleOf` returns a role has all committed records. */
function completeness(name: string, summary: string, roleOf: RoleOf): Invariant<Shown, CompletenessMemory> {
  const checkAll = (memory: CompletenessMemory, view: View<Shown>): Breach | undefined =>
    Object.keys(memory.last)
      .map((partition) => findIncomplete(memory, partition, roleOf, view))
      .find((breach) => breach !== undefined);
  return {
    name,
    summary,
    fields: ["highWatermarks", "partitions", "image"],
    begin: () => ({ image: EMPTY_IMAGE, last: {} }),
    onEvent: { "log.truncated": (memory, _, __, view) => checkAll(memory, view) },
    onChange(memory, node, view) {
      const shown = view.shown(node)!;
      const { image } = shown;
      if (image !== undefined) {
        if (image.version <= memory.image.version) return undefined;
        memory.image = image;
        return checkAll(memory, view);
      }

      let breach = shown.partitions === view.before(node)?.partitions ? undefined : checkAll(memory, view);
      // This loops over the partitions that the node leads, because only a leader shows a last stable offset.
      for (const partition in shown.lastStableOffsets) {
        const highWatermark = shown.highWatermarks[partition]!;
        if (highWatermark <= endOf(memory.last[partition]?.batch)) continue;
        const log = logIn(shown, partition)!;
        const position = positionOf(log, highWatermark - 1);
        memory.last[partition] = { batch: log.at(position)!, position };
        breach ??= findIncomplete(memory, partition, roleOf, view);
      }
      return breach;
    },
  };
}

export const leaderCompleteness = completeness(
  "leader completeness",
  "The leader that the controller has elected holds every committed record.",
  ({ leader }, broker) => (broker === leader ? "its leader" : undefined),
);

export const candidateCompleteness = completeness(
  "candidate completeness",
  "Every other member of the ISR and the ELR holds every committed record.",
  ({ leader, isr, elr }, broker) => {
    if (broker === leader) return undefined;
    if (isr.includes(broker)) return "in the ISR";
    return elr.includes(broker) ? "in the ELR" : undefined;
  },
);

interface MatchingMemory {
  /** By partition: the first batch that was seen below a high watermark at each position, and on which broker. */
  readonly committed: MutableTable<{ readonly batch: Batch; readonly broker: NodeId }[]>;
  /** By broker and partition: the high watermark up to which its log was compared. */
  readonly compared: MutableTable<MutableTable<number>>;
}

export const logMatching: Invariant<Shown, MatchingMemory> = {
  name: "log matching",
  summary: "Replicas have the same records below their high watermarks.",
  fields: ["highWatermarks"],
  begin: () => ({ committed: {}, compared: {} }),
  onChange(memory, broker, view) {
    const shown = view.shown(broker)!;
    memory.compared[broker] ??= {};
    const compared = memory.compared[broker];
    for (const partition in shown.highWatermarks) {
      const from = compared[partition] ?? 0;
      const until = shown.highWatermarks[partition]!;
      if (until === from) continue;
      compared[partition] = until;

      const log = logIn(shown, partition)!;
      memory.committed[partition] ??= [];
      const committed = memory.committed[partition];
      for (let at = positionOf(log, from); at < log.length && endOf(log.at(at)) <= until; at += 1) {
        const batch = log.at(at)!;
        committed[at] ??= Object.freeze({ batch, broker });
        const first = committed[at]!;
        if (isSameBatch(first.batch, batch)) continue;
        const message = `offset ${first.batch.offset} of ${partition} was committed in leader epoch ${first.batch.epoch} on ${first.broker}, but ${broker} has a batch of epoch ${batch.epoch} there below its high watermark`;
        return { message, nodes: [...new Set([first.broker, broker])] };
      }
    }
    return undefined;
  },
};

export const fetchFencing: Invariant<Shown, null> = {
  name: "fetch fencing",
  summary: "A leader relies only on fetches that followers sent in its own leader epoch.",
  fields: ["fetchEpochs", "partitions"],
  begin: () => null,
  onChange(_, leader, view) {
    const { partitions, fetchEpochs, lastStableOffsets } = view.shown(leader)!;
    // The partitions that it leads.
    for (const partition in lastStableOffsets) {
      const { leaderEpoch } = partitions[partition]!;
      const stale = Object.entries(fetchEpochs[partition] ?? {}).find(([, epoch]) => epoch !== leaderEpoch);
      if (stale === undefined) continue;
      const message = `${leader} leads ${partition} in epoch ${leaderEpoch}, but counts a fetch that ${stale[0]} sent in epoch ${stale[1]}`;
      return { message, nodes: [leader, stale[0]] };
    }
    return undefined;
  },
};

export const consistentRead: Invariant<Shown, Committed> = {
  name: "consistent read",
  summary: "Consumers receive only committed records.",
  begin: () => ({ ends: {} }),
  ...onCommit(() => undefined),
  onEvent: {
    "records.processed"({ ends }, consumer, { partition, next }) {
      const end = ends[partition] ?? 0;
      if (next <= end) return undefined;
      return {
        message: `${consumer} processed offset ${next - 1} of ${partition}, but the high watermark is ${end}`,
        nodes: [consumer],
      };
    },
  },
};
