/**
 * What idempotence and transactions guarantee about the committed log. Each invariant visits every batch once, when a
 * high watermark passes it. A record's id numbers its send, so ids rise in the order of a producer's sends.
 * A negative id is a consumer's output. A session is one process of a producer, and a marker ends a transaction.
 *
 * `onCommit(visit)` supplies the hooks that do the visiting, and `ends` is its progress in each partition. `visit`
 * returns a violation's message, or undefined. `decide` holds a partition's batches in `undecided` until their
 * transaction's marker arrives, and then returns them in log order, each with its outcome.
 */
import type { Invariant } from "../../../sim/protocol.ts";
import type { Outcome } from "../batch.ts";
import type { Shown } from "../state.ts";
import { isInput, RESULTS, type MutableTable } from "../topics.ts";
import { decide, onCommit, type Committed, type Undecided } from "./committed.ts";

export const noDuplicates: Invariant<Shown, Committed & { readonly offsets: Map<number, number> }> = {
  name: "no duplicates",
  summary: "Each send is committed at one offset at most.",
  begin: () => ({ ends: {}, offsets: new Map() }),
  ...onCommit(({ offsets }, partition, { offset, records, producer }) => {
    // Batches are retried whole, so the first record stands for all.
    const { id = -1, key } = records[0] ?? {};
    if (id < 0) return undefined;
    const first = offsets.get(id) ?? offset;
    offsets.set(id, first);
    return first === offset
      ? undefined
      : `${producer?.session}'s send to ${key} is at offsets ${first} and ${offset} of ${partition}`;
  }),
};

interface Order extends Committed {
  /** The ids of the sends so far. A second copy of one is left to `noDuplicates`. */
  readonly seen: Set<number>;
  /** By session and partition: the committed send with the highest id. */
  readonly latest: Map<string, { readonly id: number; readonly offset: number }>;
}

export const producerOrder: Invariant<Shown, Order> = {
  name: "producer order",
  summary: "A producer's records are committed to a partition in the order in which it sent them.",
  begin: () => ({ ends: {}, seen: new Set(), latest: new Map() }),
  ...onCommit(({ seen, latest }, partition, { offset, records, producer }) => {
    const id = records[0]?.id ?? -1;
    if (id < 0 || seen.has(id)) return undefined;
    seen.add(id);

    const name = `${producer?.session} ${partition}`;
    const later = latest.get(name);
    if (later === undefined || later.id < id) {
      latest.set(name, { id, offset });
      return undefined;
    }
    return `${producer?.session} sent the record at offset ${offset} of ${partition} before the one at offset ${later.offset}`;
  }),
};

interface Epochs extends Committed {
  /** The epoch of the latest marker, by transactional id and partition. */
  readonly marked: Map<string, number>;
  /** The session that wrote first, by transactional id and epoch. */
  readonly sessions: Map<string, string>;
}

export const producerFencing: Invariant<Shown, Epochs> = {
  name: "producer fencing",
  summary: "Each epoch of a transactional id belongs to one producer, and nothing is written in it after its marker.",
  begin: () => ({ ends: {}, marked: new Map(), sessions: new Map() }),
  ...onCommit(({ marked, sessions }, partition, { offset, producer, marker }) => {
    if (marker !== undefined) marked.set(`${marker.id} ${partition}`, marker.epoch);
    // Transaction 0 means that the batch is outside a transaction.
    if (producer === undefined || producer.transaction === 0) return undefined;

    const { id, epoch, session } = producer;
    if (epoch < (marked.get(`${id} ${partition}`) ?? 0)) {
      return `${session} wrote offset ${offset} of ${partition} after its transaction had ended, which leaves a transaction hanging`;
    }

    const first = sessions.get(`${id} ${epoch}`) ?? session;
    sessions.set(`${id} ${epoch}`, first);
    return first === session
      ? undefined
      : `${first} and ${session} both wrote in epoch ${epoch} of the transactional id ${id}`;
  }),
};

interface Outcomes extends Committed {
  readonly undecided: MutableTable<Undecided>;
  readonly outcomes: Map<string, { readonly outcome: Outcome | null; readonly where: string }>;
}

export const atomicTransactions: Invariant<Shown, Outcomes> = {
  name: "atomic transactions",
  summary: "All the records and offsets of a transaction are committed, or all are aborted.",
  begin: () => ({ ends: {}, undecided: {}, outcomes: new Map() }),
  ...onCommit(({ undecided, outcomes }, partition, next) => {
    if (next.marker === undefined && !next.producer?.transaction) return undefined;

    undecided[partition] ??= [];
    for (const { batch, outcome } of decide(undecided[partition], next)) {
      const name = `transaction ${batch.producer!.transaction} of ${batch.producer!.session}`;
      const where = `offset ${batch.offset} of ${partition}`;
      const first = outcomes.get(name) ?? { outcome, where };
      outcomes.set(name, first);
      if (first.outcome === outcome) continue;
      const committed = outcome === "commit" ? where : first.where;
      const aborted = outcome === "commit" ? first.where : where;
      return `${name} is committed at ${committed}, but aborted at ${aborted}`;
    }
    return undefined;
  }),
};

interface Outputs extends Committed {
  readonly undecided: MutableTable<Undecided>;
  /** By partition: the offsets of the records that were not aborted. */
  readonly inputs: MutableTable<Set<number>>;
  /** By group and partition: the next offset that needs an output. */
  readonly expected: Map<string, number>;
  /** By group and partition: the offset that a reset skipped to. */
  readonly resets: Map<string, number>;
}

/**
 * An output's value names its input record. A group's outputs must follow the order of the inputs: after the output
 * for offset 4, another for 4 is a duplicate, and one for 6 skips 5, unless 5 was aborted, is a marker or was reset
 * past.
 */
function checkOutput(
  { inputs, expected, resets }: Outputs,
  [group, partition, offset]: [string, string, number],
): string | undefined {
  const name = `${group} ${partition}`;
  const next = expected.get(name) ?? 0;
  expected.set(name, Math.max(next, offset + 1));
  if (offset < next) return `${group} committed a second output for offset ${offset} of ${partition}`;

  for (let skipped = Math.max(next, resets.get(name) ?? 0); skipped < offset; skipped += 1) {
    if (inputs[partition]?.has(skipped)) {
      return `${group} committed the output for offset ${offset} of ${partition}, but none for offset ${skipped}`;
    }
  }
  return undefined;
}

export const exactlyOnce: Invariant<Shown, Outputs> = {
  name: "exactly once",
  summary: "With `commit: transaction`, each input record has exactly one committed output.",
  begin: () => ({ ends: {}, undecided: {}, inputs: {}, expected: new Map(), resets: new Map() }),
  onEvent: {
    "offset.reset": ({ resets }, _, { group, partition, to }) => void resets.set(`${group} ${partition}`, to),
  },
  ...onCommit((memory, partition, next) => {
    if (!isInput(partition) && partition !== RESULTS) return undefined;

    let message: string | undefined;
    memory.undecided[partition] ??= [];
    for (const { batch, outcome } of decide(memory.undecided[partition], next)) {
      if (outcome === "abort") continue;
      for (const [at, { value }] of batch.records.entries()) {
        if (partition === RESULTS) {
          message = checkOutput(memory, value as [string, string, number]) ?? message;
        } else {
          memory.inputs[partition] ??= new Set();
          memory.inputs[partition].add(batch.offset + at);
        }
      }
    }
    return message;
  }),
};
