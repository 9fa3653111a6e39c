/**
 * What consumer groups, windows and schemas guarantee. A generation is one assignment of partitions to a group's
 * members. A watermark is the event time up to which a consumer assumes that it has seen all records.
 *
 * An invariant's handlers get its memory (from `begin`) as their first argument, and return a violation (a `Breach`) or
 * undefined. `view.shown(name)` is the current state of a node or a client, and `view.before(name)` its previous one.
 */
import type { Breach, Invariant } from "../../../sim/protocol.ts";
import type { Entry } from "../batch.ts";
import type { Consumer } from "../client/state.ts";
import { NO_WATERMARK } from "../client/state.ts";
import type { Shown } from "../state.ts";
import type { MutableTable } from "../topics.ts";
import { onCommit, type Committed } from "./committed.ts";

const breachBy = (client: string, message: string): Breach => ({ message: `${client} ${message}`, nodes: [client] });
const inSeconds = (time: number): string => `${(time / 1e9).toFixed(3)} s`;
const stateless = { begin: (): null => null };

export const exclusiveAssignment: Invariant<Shown, null> = {
  name: "exclusive assignment",
  summary: "No two members of a group's generation own the same partition.",
  ...stateless,
  onEvent: {
    "partitions.assigned"(_, consumer, { generation, partitions, members }, view) {
      for (const other of view.clients ?? []) {
        const otherState = view.shown(other) as Consumer | undefined;
        if (other === consumer || !view.isUp(other) || !members.includes(otherState?.member)) continue;
        const shared = otherState!.owned.find((partition) => partitions.includes(partition));
        // The other consumer may own the partition if it is already in a later generation.
        if (shared === undefined || otherState!.generation > generation) continue;
        return {
          message: `${consumer} took ${shared} in generation ${generation} while ${other} still owned it`,
          nodes: [consumer, other],
        };
      }
      return undefined;
    },
  },
};

type Generation = Extract<Entry, { readonly type: "group" }>;

export const generationFencing: Invariant<Shown, Committed & { readonly groups: MutableTable<Generation> }> = {
  name: "generation fencing",
  summary: "Only members of a group's current generation commit offsets.",
  begin: () => ({ ends: {}, groups: {} }),
  // `onCommit` visits each batch as it commits. A "group" entry begins a generation, and "offsets" is an offset commit.
  ...onCommit(({ groups }, _, { entry }) => {
    if (entry?.type === "group") groups[entry.group] = entry;
    if (entry?.type !== "offsets") return undefined;

    const current = groups[entry.group];
    if (current?.generation === entry.generation && entry.member in current.members) return undefined;

    const consumer = entry.member.split("/")[0];
    let reason = `its current generation is ${current?.generation}`;
    if (current === undefined) reason = "it has no members";
    else if (current.generation === entry.generation) reason = "that consumer is not a member of this generation";
    return `${entry.group} accepted a commit of generation ${entry.generation} from ${consumer}, although ${reason}`;
  }),
};

/** By group and partition: the offset up to which records have been processed, or skipped by a reset. */
type Frontiers = Map<string, number>;

function advance(frontiers: Frontiers, group: string, partition: string, offset: number): undefined {
  const name = `${group} ${partition}`;
  frontiers.set(name, Math.max(offset, frontiers.get(name) ?? 0));
}

export const atLeastOnce: Invariant<Shown, Frontiers> = {
  name: "at least once",
  summary: "A consumer never resumes a partition beyond a record that its group has not processed.",
  begin: () => new Map(),
  onEvent: {
    "records.processed": (frontiers, _, { group, partition, next }) => advance(frontiers, group, partition, next),
    "offset.reset": (frontiers, _, { group, partition, to }) => advance(frontiers, group, partition, to),
    "partition.resumed"(frontiers, consumer, { group, partition, offset }) {
      const processed = frontiers.get(`${group} ${partition}`) ?? 0;
      if (offset <= processed) return undefined;
      return breachBy(
        consumer,
        `resumed ${partition} at the committed offset ${offset}, but ${group} had processed it only up to offset ${processed}`,
      );
    },
  },
};

export const cleanHandoff: Invariant<Shown, null> = {
  name: "clean handoff",
  summary: "A member commits what it has processed before it gives up a partition in a rebalance.",
  ...stateless,
  onEvent: {
    // A consumer whose partitions were `lost`, as opposed to revoked in a rebalance, had no chance to commit.
    "partitions.revoked": (_, consumer, { lost, uncommitted }) =>
      lost || uncommitted.length === 0
        ? undefined
        : breachBy(consumer, `gave up ${uncommitted[0]} without committing its position`),
  },
};

export const pollLiveness: Invariant<Shown, null> = {
  name: "poll liveness",
  summary: "A consumer stops sending heartbeats when its poll loop has been stuck for maxPollInterval.",
  ...stateless,
  onClientChange(_, consumer, view) {
    const { heartbeatAt, pollDeadline } = view.shown(consumer) as Consumer;
    if (heartbeatAt === view.before(consumer)?.heartbeatAt) return undefined;
    const isAfterDeadline = heartbeatAt > (pollDeadline ?? Infinity);
    if (!isAfterDeadline) return undefined;
    return breachBy(
      consumer,
      `sent a heartbeat ${inSeconds(heartbeatAt - pollDeadline!)} after it should have polled, and keeps its partitions`,
    );
  },
};

export const lagIdentity: Invariant<Shown, null> = {
  name: "lag identity",
  summary: "Reported lag is the distance from the committed offset to the end that the group can read now.",
  ...stateless,
  onEvent: {
    "lag.measured"(_, leader, { group, partition, offset, records, isolationLevel }, view) {
      const { highWatermarks, lastStableOffsets } = view.shown(leader) as Shown;
      const end = (isolationLevel === "read_committed" ? lastStableOffsets : highWatermarks)[partition]!;
      if (records === Math.max(0, end - offset)) return undefined;
      return breachBy(
        leader,
        `reported a lag of ${records} for ${group} on ${partition}, which is at offset ${offset} and can read up to ${end}`,
      );
    },
  },
};

export const windowConservation: Invariant<Shown, null> = {
  name: "window conservation",
  summary: "Every record is counted in a window or reported as late.",
  ...stateless,
  onClientChange(_, consumer, view) {
    const { seen, windows, closed, late } = view.shown(consumer) as Consumer;
    if (seen === view.before(consumer)?.seen || seen === undefined) return undefined;
    // `windows` has the count of each open window, and `closed` the total of the closed ones.
    const counted = Object.values(windows).reduce((sum, count) => sum + count, closed);
    return counted + late === seen
      ? undefined
      : breachBy(consumer, `read ${seen} records, but counted ${counted} in windows and ${late} as late`);
  },
};

interface WatermarkCheck {
  readonly watermark: number;
  readonly idleTimeout: number;
  readonly inputs: readonly { readonly partition: string; readonly watermark: number; readonly quietFor: number }[];
}

export const watermarkBound: Invariant<Shown, Map<string, number>> = {
  name: "watermark bound",
  summary: "A consumer's watermark never passes the highest that any of its partitions has had.",
  begin: () => new Map(),
  onEvent: {
    "watermark.checked"(highest, consumer, { watermark, inputs }: WatermarkCheck) {
      const bound = Math.max(highest.get(consumer) ?? NO_WATERMARK, ...inputs.map((input) => input.watermark));
      highest.set(consumer, bound);
      return watermark <= bound
        ? undefined
        : breachBy(
            consumer,
            "advanced its watermark beyond every event time that it has seen, so all later records are late",
          );
    },
  },
};

export const windowLiveness: Invariant<Shown, null> = {
  name: "window liveness",
  summary: "A partition that has been idle for idleTimeout does not hold the watermark back.",
  ...stateless,
  onEvent: {
    "watermark.checked"(_, consumer, { watermark, inputs, idleTimeout }: WatermarkCheck) {
      // An `idleTimeout` of 0 means that no partition ever counts as idle.
      const active = inputs.filter(({ quietFor }) => idleTimeout === 0 || quietFor < idleTimeout);
      if (active.length === 0 || active.some((input) => input.watermark <= watermark)) return undefined;
      const idle = inputs.find((input) => !active.includes(input));
      return breachBy(
        consumer,
        `holds its watermark back for ${idle?.partition}, which has been idle for ${inSeconds(idle?.quietFor ?? 0)}`,
      );
    },
  },
};

export const schemaCompatibility: Invariant<Shown, null> = {
  name: "schema compatibility",
  summary: "A client can decode every record that the registry's compatibility rule says it can.",
  ...stateless,
  onEvent: {
    "record.undecodable": (_, client, { guaranteed, reader, writer, field, partition, offset }) =>
      guaranteed
        ? breachBy(
            client,
            `uses schema ${reader} and cannot decode offset ${offset} of ${partition}: schema ${writer} has no field ${field}`,
          )
        : undefined,
  },
};
