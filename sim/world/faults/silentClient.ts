import { TEST_MACHINE } from "../../trace/service-names.ts";
import type { FaultDefinition } from "./fault.ts";
import { choosePrograms } from "./programs.ts";

export const silentClient: FaultDefinition = {
  kind: "silentClient",
  summary: "A client connects to each TCP port of a real program and vanishes: it never sends, responds or closes.",
  source: "Half-open connections, RFC 9293, §3.5.1.",
  params: { type: "selector" },
  instant: true,
  choose: choosePrograms,
  begin(world, _, { nodes }) {
    for (const node of nodes) {
      world.supervisor.act(TEST_MACHINE, { type: "silentClient", node: world.nameOf(node) }, world.cause);
    }
  },
  end() {},
};
