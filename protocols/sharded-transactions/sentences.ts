/** The coordinator's steps in words, for the viewer. A shard's steps have Raft's sentences. */
import type { Handled, Sentence, Sentences } from "../../sim/protocol.ts";
import type { State } from "./context.ts";

function consequences({ before, after, list, emitted }: Handled<State>): Sentence[] {
  const phases = [...after.running].map(([operation, { id, phase, awaited }]) => {
    const old = before.running.get(operation);
    const waits = awaited.length === 0 ? "" : `waits for ${list(awaited)}`;
    if (old?.id !== id || old.phase !== phase) {
      return `Transaction ${operation} enters the phase ${phase}${waits && `, and ${waits}`}.`;
    }
    return awaited.length < old.awaited.length && waits && `Transaction ${operation} still ${waits}.`;
  });
  const resolved = (event: string, way: string): string[] =>
    emitted(event).map(({ id, shard }) => `It rolls the locks of ${id} in ${shard} ${way}.`);
  return [...phases, ...resolved("locks.rolled-forward", "forward"), ...resolved("locks.rolled-back", "back")];
}

export const sentences: Sentences<State> = {
  onRequest: ({ self, isIgnored }, { client, f }) => !isIgnored && `${self} coordinates ${client}'s ${f}.`,
  onTimer: {
    checkLocks: ({ self, isIgnored }, shard) => !isIgnored && `${self} checks the locks of ${shard} for expiry.`,
  },
  consequences,
};
