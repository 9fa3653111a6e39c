import type { Selector } from "../config.ts";
import type { FaultDefinition } from "./fault.ts";
import { selectNodes } from "./select.ts";

export const kill: FaultDefinition = {
  kind: "kill",
  summary:
    "Ends processes with SIGKILL. Their sockets close, new connections are refused, and the disk keeps everything. They restart when the fault ends.",
  source: "Candea and Fox, “Crash-only software”, HotOS 2003.",
  params: { type: "selector" },
  strikesPrograms: true,
  choose(world, fault) {
    const nodes = selectNodes(world, fault.params.value as Selector, fault.stream);
    return { nodes: nodes.map((node) => node.index), did: nodes.some((node) => node.isUp) };
  },
  begin(world, fault, struck) {
    for (const index of struck.nodes) world.node(index).holdDown(fault.id, "nothing", fault.streamName);
  },
  end(world, fault, struck) {
    for (const index of struck.nodes) world.node(index).releaseDown(fault.id);
  },
};
