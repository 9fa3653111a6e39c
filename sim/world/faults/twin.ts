import { twinOf } from "../../protocol/search/twins.ts";
import type { Selector } from "../config.ts";
import type { FaultDefinition } from "./fault.ts";
import { select } from "./select.ts";

export const twin: FaultDefinition = {
  kind: "twin",
  summary:
    "Starts a second instance of a node, such as `n1-twin`, with the same identity and an empty disk. Together they act as one Byzantine node, which equivocates but never sends an invalid message.",
  source: "Bano et al., “Twins: BFT systems made robust”, OPODIS 2021.",
  params: { type: "selector", summary: "The names of the nodes that get a twin." },
  instant: true,
  choose(world, fault) {
    const named = select(world, fault.params.value as Selector, fault.stream);
    const nodes = named.filter((node) => !world.node(world.endpoint(twinOf(world.nameOf(node)))).hasBeenThere);
    return { nodes, did: nodes.length > 0 };
  },
  begin(world, fault, struck) {
    for (const node of struck.nodes) world.node(world.endpoint(twinOf(world.nameOf(node)))).join(fault.id);
    world.countPresent();
  },
  end() {},
};
