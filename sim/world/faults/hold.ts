import type { Selector } from "../config.ts";
import type { FaultDefinition } from "./fault.ts";
import { select } from "./select.ts";

export const hold: FaultDefinition = {
  kind: "hold",
  summary:
    "Delays the next request or reply of a service until the fault ends, with all that follows it on that TCP connection. Other connections overtake it.",
  source: "The stale sets of Nishtala et al., “Scaling Memcache at Facebook”, NSDI 2013, §3.2.1.",
  params: { type: "selector", summary: "The senders." },
  strikesClients: true,
  choose(world, fault) {
    const nodes = select(world, fault.params.value as Selector, fault.stream);
    return { nodes, did: nodes.length > 0 };
  },
  begin(world, fault, { nodes }) {
    world.post.tcp?.hold(fault.id, nodes);
  },
  end(world, fault) {
    for (const flight of world.post.tcp?.release(fault.id) ?? []) world.scheduleAt(world.now, flight);
  },
};
