import type { Selector } from "../config.ts";
import { selectNodes } from "./select.ts";
import type { FaultDefinition } from "./fault.ts";

/**
 * Restarts nodes with another version, which reads what the previous one saved. With `for`, they stay down that long.
 */
export const upgrade: FaultDefinition = {
  kind: "upgrade",
  summary: "Restarts nodes with another version of the protocol, as an upgrade or a rollback.",
  source: "Zhang et al., “Understanding and detecting software upgrade failures in distributed systems”, SOSP 2021.",
  params: { type: "selector" },
  strikesPrograms: true,
  beside: {
    to: {
      type: "integer",
      min: 1,
      summary: "The version to install. Version 1 is the base protocol; later ones are declared in its `versions`.",
    },
  },
  required: ["to"],
  endsAtOnce: true,
  choose(world, fault) {
    const nodes = selectNodes(world, fault.params.value as Selector, fault.stream);
    return { nodes: nodes.map((node) => node.index), did: nodes.length > 0 };
  },
  begin(world, fault, struck) {
    for (const node of struck.nodes) {
      world.simulated(node).install(fault.params["to"] as number, fault.id, fault.streamName);
    }
  },
  end(world, fault, struck) {
    for (const index of struck.nodes) world.node(index).releaseDown(fault.id);
  },
};
