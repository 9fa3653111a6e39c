import type { Selector } from "../config.ts";
import type { FaultDefinition } from "./fault.ts";
import { select } from "./select.ts";

export const load: FaultDefinition = {
  kind: "load",
  summary: "A burst of the test's `operations` for the selected instances: at once, or evenly spread if it has `for`.",
  source: "The uncommitted entries of a deposed leader: Ongaro and Ousterhout, USENIX ATC 2014, Figure 7.",
  params: { type: "selector" },
  beside: {
    operations: { type: "integer", min: 1, max: 10_000, default: 20, summary: "How many it adds to the workload." },
  },
  endsAtOnce: true,
  choose(world, fault) {
    const { servers = [] } = world.config.workload;
    const selected = select(world, fault.params.value as Selector, fault.stream);
    const nodes = selected.filter((node) => servers.includes(world.nameOf(node)));
    return { nodes, did: nodes.length > 0 };
  },
  begin(world, { params, lasts }, { nodes, did }) {
    const count = did ? (params["operations"] as number) : 0;
    for (let nth = 0; nth < count; nth += 1) {
      const client = world.nodes.length + (nth % world.config.workload.clients);
      const atNs = world.now + Math.floor((nth * Math.max(0, lasts)) / count);
      world.scheduleAt(atNs, { type: "arrival", client, extraFor: nodes[nth % nodes.length] as number });
    }
  },
  end() {},
};
