/** What must end or be deleted in time, and not before. */
import type { Invariant } from "../../../sim/protocol.ts";
import type { Shown } from "../state.ts";
import { TRANSACTIONS, type MutableTable } from "../topics.ts";
import { onCommit, type Committed } from "./committed.ts";

const inSeconds = (time: number): string => `${(time / 1e9).toFixed(3)} s`;

interface Open extends Committed {
  /** By partition and transactional id: committed records that no committed marker follows. */
  readonly open: MutableTable<{ readonly id: string; readonly partition: string; readonly offset: number }>;
  coordinatorEpoch: number;
}

const tracking = onCommit<Open>(({ open }, partition, { offset, producer, marker }) => {
  if (marker !== undefined) delete open[`${partition} ${marker.id}`];
  else if (producer?.transaction) open[`${partition} ${producer.id}`] ??= { id: producer.id, partition, offset };
  return undefined;
});

export const noHangingTransactions: Invariant<Shown, Open> = {
  name: "no hanging transactions",
  summary: "The coordinator knows of every open transaction, and ends it soon after its timeout.",
  fields: ["highWatermarks", "partitions"],
  begin: () => ({ ends: {}, open: {}, coordinatorEpoch: 0 }),
  onChange(memory, node, view) {
    tracking.onChange!(memory, node, view);
    const { partitions, transactions } = view.shown(node)!;
    const replica = partitions?.[TRANSACTIONS];
    if (replica?.role !== "leader" || replica.leaderEpoch < memory.coordinatorEpoch) return undefined;
    memory.coordinatorEpoch = replica.leaderEpoch;
    const lost = Object.values(memory.open).find(
      ({ id, partition }) => !transactions[id]?.partitions.includes(partition),
    );
    if (lost === undefined) return undefined;
    const message = `the transaction of ${lost.id} is open at offset ${lost.offset} of ${lost.partition}, but its coordinator ${node} has no record of that and will not end it`;
    return { message, nodes: [node] };
  },
  onEvent: {
    "transaction.hanging": (_, source, { id, time, partition }) => ({
      message: `the transaction of ${id} is still open ${inSeconds(time)} after it began, beyond its timeout and the cleanup, and blocks read_committed consumers${partition === undefined ? "" : ` of ${partition}`}`,
      nodes: [source],
    }),
  },
};

export const retention: Invariant<Shown, null> = {
  name: "retention",
  summary: "Records are kept for `retention`, and a group's offsets while it has members.",
  begin: () => null,
  onEvent: {
    "segment.deleted": (_, broker, { partition, offset, age, retention: kept }) =>
      age > kept
        ? undefined
        : {
            message: `${broker} deleted offset ${offset - 1} of ${partition} after only ${inSeconds(age)}`,
            nodes: [broker],
          },
    "offsets.expired": (_, broker, { group, members }) =>
      members === 0
        ? undefined
        : { message: `${broker} deleted the offsets of ${group}, which has members`, nodes: [broker] },
  },
};
