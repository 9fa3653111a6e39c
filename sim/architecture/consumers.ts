/** A broker's invariants on its consumers. Those run in services, which show each under the broker's name. */
import type { Invariant, NodeId, View } from "../protocol.ts";
import { outside } from "../protocol/parts.ts";
import { spaced } from "./messages.ts";
import type { Use } from "./wiring.ts";

export const consumerField = (use: string): string => spaced(use, "consumer");

export function consumerInvariants({ name: use, model }: Use): Invariant[] {
  const field = consumerField(use);
  const within = (view: View<any>): View<any> => ({
    nodes: [],
    clients: view.nodes.filter((node) => view.shown(node)?.[field] !== undefined),
    isUp: (node) => view.isUp(node),
    incarnation: (node) => view.incarnation(node),
    time: () => view.time(),
    shown: (node) => view.shown(node)?.[field],
    before: (node) => view.before(node)?.[field],
  });
  return (model.broker?.consumerInvariants ?? []).map(({ onClientChange, onEvent = {}, ...invariant }) => ({
    ...invariant,
    name: outside(use, invariant.name),
    ...(onClientChange && {
      fields: [field],
      onChange: (memory, node, view) =>
        view.shown(node)?.[field] === undefined ? undefined : onClientChange(memory, node, within(view)),
    }),
    onEvent: Object.fromEntries(
      Object.entries(onEvent).map(([event, check]) => [
        outside(use, event),
        (memory: unknown, node: NodeId, fields: any, view: View<any>) => check(memory, node, fields, within(view)),
      ]),
    ),
  }));
}
