/**
 * Follows what leaders commit, so that an invariant looks at each batch once. A batch is committed when the high
 * watermark passes it. If it is in a transaction, its outcome stays undecided until a marker commits or aborts that.
 */
import type { Breach, Invariant } from "../../../sim/protocol.ts";
import { endOf, positionOf, type Batch, type Outcome } from "../batch.ts";
import { logIn, type Shown } from "../state.ts";
import type { MutableTable } from "../topics.ts";

export interface Committed {
  /** By partition: the highest high watermark that any leader has had. */
  readonly ends: MutableTable<number>;
}

type Visit<Memory> = (memory: Memory, partition: string, batch: Batch) => string | undefined;

/** The part of an invariant that visits each newly committed batch. `visit` returns what is wrong with it. */
export function onCommit<Memory extends Committed>(
  visit: Visit<Memory>,
): Pick<Invariant<Shown, Memory>, "fields" | "onChange"> {
  return {
    fields: ["highWatermarks"],
    onChange(memory, node, view): Breach | undefined {
      const shown = view.shown(node)!;
      let message: string | undefined;
      // Only a partition's leader shows its last stable offset.
      for (const partition in shown.lastStableOffsets) {
        const from = memory.ends[partition] ?? 0;
        const until = shown.highWatermarks[partition]!;
        if (until <= from) continue;
        memory.ends[partition] = until;
        const log = logIn(shown, partition)!;
        for (let at = positionOf(log, from); at < log.length && endOf(log.at(at)) <= until; at += 1) {
          const found = visit(memory, partition, log.at(at)!);
          message ??= found;
        }
      }
      return message === undefined ? undefined : { message, nodes: [node] };
    },
  };
}

/** A partition's batches from its last stable offset on. */
export type Undecided = { readonly batch: Batch; outcome: Outcome | null }[];

/** Takes the next committed batch. Returns those whose outcome is now known, in the order of the log. */
export function decide(undecided: Undecided, batch: Batch): Undecided {
  const { marker, producer } = batch;
  if (marker === undefined) {
    undecided.push({ batch, outcome: (producer?.transaction ?? 0) > 0 ? null : "commit" });
  } else {
    for (const entry of undecided) if (entry.batch.producer?.id === marker.id) entry.outcome ??= marker.outcome;
  }

  const open = undecided.findIndex(({ outcome }) => outcome === null);
  return undecided.splice(0, open < 0 ? undecided.length : open);
}
