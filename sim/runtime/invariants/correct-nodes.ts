/** Restricts an invariant to the correct nodes. Nothing is required of a Byzantine one. */
import type { Invariant, NodeId, View } from "../../protocol.ts";

export function onCorrectNodes(invariant: Invariant, faulty: readonly NodeId[]): Invariant {
  if (faulty.length === 0) return invariant;
  const isCorrect = (node: NodeId): boolean => !faulty.includes(node);
  const narrowed = (view: View<unknown>): View<unknown> => ({ ...view, nodes: view.nodes.filter(isCorrect) });
  // Each of these hooks takes the memory and the source first, and the view last.
  const guarded =
    (hook: (...all: any[]) => any) =>
    (memory: unknown, source: NodeId, ...rest: any[]) =>
      isCorrect(source) ? hook(memory, source, ...rest.slice(0, -1), narrowed(rest.at(-1))) : undefined;
  const onEvent = Object.entries(invariant.onEvent ?? {}).map(([event, hook]) => [event, guarded(hook)]);
  return {
    ...invariant,
    begin: (nodes) => invariant.begin(nodes.filter(isCorrect)),
    ...(invariant.onChange && { onChange: guarded(invariant.onChange.bind(invariant)) }),
    ...(invariant.onClientChange && { onClientChange: guarded(invariant.onClientChange.bind(invariant)) }),
    ...(invariant.onReply && { onReply: guarded(invariant.onReply.bind(invariant)) }),
    ...(invariant.onEvent && { onEvent: Object.fromEntries(onEvent) }),
    ...(invariant.onEnd && { onEnd: (memory, view) => invariant.onEnd?.(memory, narrowed(view)) }),
  };
}
