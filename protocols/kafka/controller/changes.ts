/** How the metadata changes: pure functions after Kafka's ReplicationControlManager and PartitionChangeBuilder. */
import { equal, type NodeId } from "../../../sim/protocol.ts";
import type { Proposal } from "../batch.ts";
import type { Change, Node } from "../state.ts";
import { allPartitions, inputPartitions, minIsr, NO_LEADER, replicationFactorOf } from "../topics.ts";
import type { Image, PartitionInfo, Registration } from "../topics.ts";

const isActive = (image: Image, broker: NodeId): boolean => image.brokers[broker]?.fenced === false;
const without = (brokers: readonly NodeId[], broker: NodeId): NodeId[] => brokers.filter((other) => other !== broker);

/** Replicas that leave the ISR while it is below the minimum stay eligible, because the high watermark has stopped. */
function withIsr(name: string, info: PartitionInfo, isr: readonly NodeId[], ctx: Node): PartitionInfo {
  // Without ELR, the last member stays in the ISR even when it is down.
  if (!ctx.options.eligibleLeaderReplicas) return isr.length === 0 ? info : { ...info, isr };
  const candidates = isr.length >= minIsr(name, ctx.options) ? [] : [...info.elr, ...info.isr];
  return { ...info, isr, elr: candidates.filter((broker) => !isr.includes(broker)) };
}

/** The ISR first, then the ELR, then the last known leader, and any replica only if unclean elections are enabled. */
function chooseLeader(info: PartitionInfo, image: Image, ctx: Node): NodeId {
  const active = info.replicas.filter((broker) => isActive(image, broker));
  const eligible = info.isr.length > 0 ? info.isr : info.elr;
  const candidates = eligible.length > 0 ? eligible : [info.lastKnownLeader];
  const clean = [info.leader, ...active].find((broker) => active.includes(broker) && candidates.includes(broker));
  return clean ?? (ctx.options.uncleanLeaderElectionEnable ? active[0] : undefined) ?? NO_LEADER;
}

function withLeader(info: PartitionInfo, leader: NodeId): PartitionInfo {
  if (leader === info.leader) return info;
  const next = { ...info, leader, leaderEpoch: info.leaderEpoch + 1, lastKnownLeader: leader || info.lastKnownLeader };
  if (leader === NO_LEADER || info.isr.includes(leader)) return next;
  return { ...next, isr: [leader], elr: info.elr.includes(leader) ? without(info.elr, leader) : [] };
}

/** Changes each partition, and elects a leader where the change calls for one. */
function updatePartitions(
  image: Image,
  ctx: Node,
  update: (info: PartitionInfo, name: string) => PartitionInfo,
): Image {
  const partitions = Object.entries(image.partitions).map(([name, before]) => {
    const updated = update(before, name);
    const after = withLeader(updated, chooseLeader(updated, image, ctx));
    return [name, equal(before, after) ? before : { ...after, partitionEpoch: before.partitionEpoch + 1 }];
  });
  return { ...image, partitions: Object.fromEntries(partitions) };
}

const withBroker = (image: Image, broker: NodeId, registration: Registration): Image => ({
  ...image,
  brokers: { ...image.brokers, [broker]: registration },
});

function fence(image: Image, broker: NodeId, epoch: number, ctx: Node): Image {
  const registration = image.brokers[broker];
  if (registration?.epoch !== epoch) return image;
  return updatePartitions(withBroker(image, broker, { ...registration, fenced: true }), ctx, (info, name) =>
    info.isr.includes(broker) ? withIsr(name, info, without(info.isr, broker), ctx) : info,
  );
}

/** A restarted broker can register only after its previous session has expired. */
export const needsUnfencing = (image: Image, broker: NodeId): boolean => !isActive(image, broker);

/** Every restart is an unclean shutdown here, so the broker may have lost records and leaves the ELR. */
function unfence(image: Image, broker: NodeId, incarnation: number, ctx: Node): Image {
  if (!needsUnfencing(image, broker)) return image;
  const before = image.brokers[broker];
  const isRestart = before?.incarnation !== incarnation;
  const epoch = (before?.epoch ?? 0) + (isRestart ? 1 : 0);
  return updatePartitions(withBroker(image, broker, { epoch, incarnation, fenced: false }), ctx, (info) =>
    isRestart ? { ...info, elr: without(info.elr, broker) } : info,
  );
}

/** AlterPartition is a compare-and-set on the partition epoch. */
export const isCurrentProposal = (info: PartitionInfo, proposal: Proposal): boolean =>
  proposal.partitionEpoch === info.partitionEpoch;

/** A follower that has restarted since the leader saw it may have lost the records that made it eligible (KIP-903). */
export const mayJoinIsr = (registration: Registration | undefined, brokerEpoch: number): boolean =>
  registration?.fenced === false && registration.epoch === brokerEpoch;

/** A rejection also advances the partition epoch. The leader then learns of it, and no duplicate can succeed later. */
function alter(image: Image, proposal: Proposal, ctx: Node): Image {
  const info = image.partitions[proposal.partition];
  if (info === undefined || !ctx.rules.isCurrentProposal(info, proposal)) return image;
  const isValid = Object.entries(proposal.isr).every(([id, epoch]) => ctx.rules.mayJoinIsr(image.brokers[id], epoch));
  const altered = isValid ? withIsr(proposal.partition, info, Object.keys(proposal.isr), ctx) : info;
  const after = { ...altered, partitionEpoch: info.partitionEpoch + 1 };
  return { ...image, partitions: { ...image.partitions, [proposal.partition]: after } };
}

/** Assigns replicas round-robin. A partition whose replicas are all down is created when one of them registers. */
function createTopics(image: Image, ctx: Node, names = allPartitions(ctx.options)): Image {
  const brokers = ctx.nodesOf("broker");
  const created = names.flatMap((name, index): [string, PartitionInfo][] => {
    const length = replicationFactorOf(name, ctx.options);
    const replicas = Array.from({ length }, (_, at) => brokers[(index + at) % brokers.length] as NodeId);
    const isr = replicas.filter((broker) => isActive(image, broker));
    const [leader] = isr;
    if (leader === undefined) return [];
    return [[name, { replicas, leader, leaderEpoch: 0, partitionEpoch: 0, isr, elr: [], lastKnownLeader: leader }]];
  });
  return { ...image, partitions: { ...Object.fromEntries(created), ...image.partitions } };
}

/** Creates all the new partitions or none, so that no client sees a gap. The operator retries. */
function createPartitions(image: Image, count: number, ctx: Node): Image {
  if (Object.keys(image.partitions).length === 0) return image;
  const names = inputPartitions(count);
  const after = createTopics(image, ctx, names);
  return names.every((name) => name in after.partitions) ? after : image;
}

function electPreferredLeaders(image: Image, ctx: Node): Image {
  return updatePartitions(image, ctx, (info) => {
    const preferred = info.replicas[0] as NodeId;
    return info.isr.includes(preferred) && isActive(image, preferred) ? withLeader(info, preferred) : info;
  });
}

export function applyChange(image: Image, change: Change, ctx: Node): Image {
  if (change.type === "fence") return fence(image, change.broker, change.epoch, ctx);
  if (change.type === "alter") return alter(image, change.proposal, ctx);
  if (change.type === "grow") return createPartitions(image, change.count, ctx);
  if (change.type !== "heartbeat") return (change.type === "create" ? createTopics : electPreferredLeaders)(image, ctx);
  const next = unfence(image, change.broker, change.incarnation, ctx);
  const hasStarted = Object.keys(next.partitions).length > 0;
  return hasStarted || ctx.nodesOf("broker").every((broker) => isActive(next, broker)) ? createTopics(next, ctx) : next;
}
