import { PROMOTE } from "../../runtime/process.ts";
import type { Selector } from "../config.ts";
import type { FaultDefinition } from "./fault.ts";
import { selectNodes } from "./select.ts";

export const promote: FaultDefinition = {
  kind: "promote",
  summary: "Promotes a running standby of a `postgres` service with `replicas`.",
  source: "`pg_promote()`, and the manual failover of managed databases.",
  params: { type: "selector" },
  instant: true,
  choose(world, fault) {
    const standbys = selectNodes(world, fault.params.value as Selector, fault.stream).filter(
      (node) => node.isUp && node.show()["canBePromoted"] === true,
    );
    return { nodes: standbys.map((node) => node.index), did: standbys.length > 0 };
  },
  begin(world, _, { nodes }) {
    world.supervisor.cause = world.cause;
    for (const node of nodes) world.supervisor.setTimer(world.nameOf(node), PROMOTE, 0);
  },
  end() {},
};
