/**
 * Orders the calls that a failure depends on by their distance from it. The failing calls come first, then the writers
 * of the values that decided them, then the writers of what those read, and so on. A message adds no distance, so each
 * call is followed by the exchange that led to it.
 *
 * For example, a read returns an old `physical`. The call that last wrote `physical` is one step away, however long ago
 * it ran, and so precedes the recent calls of a healthy node.
 */
import type { Call } from "../handlers/calls.ts";
import type { Slice } from "../handlers/slice.ts";

/** `opposing` are the calls that the `failing` ones conflict with. They come after the direct writers of those. */
export function nearestFirst(failing: readonly Call[], opposing: readonly Call[], slice: Slice): Set<Call> {
  const causesOf = (call: Call): Call[] => [...(slice.needs.get(call)?.causes ?? [])].sort((a, b) => b.index - a.index);

  const reached = new Set<Call>();
  const reach = (calls: readonly Call[]): void => {
    for (const call of calls) reached.add(call);
    for (const call of calls) {
      let sender = senderOf(call, slice);
      while (sender !== undefined && !reached.has(sender)) {
        reached.add(sender);
        sender = senderOf(sender, slice);
      }
    }
  };

  reach(failing);
  reach([...failing.flatMap(causesOf), ...failing.flatMap((call) => overwrittenBefore(call, slice))]);
  for (const call of opposing) reached.add(call);
  // The loop also visits the calls that it adds, which makes this a breadth-first search.
  for (const call of reached) reach(causesOf(call).filter((cause) => !reached.has(cause)));
  return reached;
}

/** Undefined unless the call received a message. */
export const senderOf = (call: Call, slice: Slice): Call | undefined =>
  call.hook === "onMessage" ? slice.originOf(call)?.call : undefined;

/** For each value that decided the call, the writer of the value before it. Overwriting that may have been the bug. */
function overwrittenBefore(call: Call, slice: Slice): Call[] {
  return (slice.needs.get(call)?.deciding ?? []).flatMap((deciding) => {
    const writes = slice.historiesOf(call.owner, deciding.field, call.index);
    const history = writes.find((ofEntry) => ofEntry.some(({ write }) => write === deciding)) ?? [];
    return history[history.findIndex(({ write }) => write === deciding) - 1]?.call ?? [];
  });
}
