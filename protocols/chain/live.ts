/** Where a chain is broken, and how the controllers repair it. */
import type { Live, TimelineEntry } from "../../sim/protocol.ts";
import type { State } from "./index.ts";

export const live: Live<State, { reads: string }> = {
  obstacle({ f, client }, { nodes, state, options, unreachable }) {
    const [config] = nodes.flatMap((node) => state(node)?.config ?? []).toSorted((a, b) => b.epoch - a.epoch);
    const chain = config?.chain.map(({ node }) => node) ?? [];
    if (chain.length === 0) return undefined;
    if (f === "read") return options.reads === "tail" ? unreachable(client, chain.at(-1)!, "The tail") : undefined;
    const titleOf = (at: number) => {
      if (at === 0) return "The head";
      return at === chain.length - 1 ? "The tail" : "A middle server";
    };
    return chain.map((node, at) => unreachable(chain[at - 1] ?? client, node, titleOf(at))).find(Boolean);
  },
};

export const timeline: { readonly [event: string]: TimelineEntry } = {
  "chain.changed": {
    kind: "decision",
    text: ({ chain }) =>
      `the controllers change the chain to ${chain.join(" → ")}: ${chain[0]} is the head, and ${chain.at(-1)} the tail`,
  },
};
