import { seconds } from "../../kernel/time.ts";
import type { Selector } from "../config.ts";
import type { FaultDefinition } from "./fault.ts";
import { selectNodes } from "./select.ts";
import { grace } from "./stop.ts";

export const deploy: FaultDefinition = {
  kind: "deploy",
  summary: "A rolling deploy of a service: stops its instances one at a time, and starts each again.",
  source: "Zhang et al., “Understanding and detecting software upgrade failures in distributed systems”, SOSP 2021.",
  params: { type: "selector" },
  beside: {
    to: {
      type: "text",
      summary: "The new entry file, shell command or image. Without it, the same program restarts.",
    },
    interval: {
      type: "duration",
      default: seconds(1),
      summary: "The time from the start of one new instance until the next old one is stopped.",
    },
    grace,
  },
  instant: true,
  choose(world, fault) {
    const nodes = selectNodes(world, fault.params.value as Selector, fault.stream);
    return { nodes: nodes.map((node) => node.index), did: nodes.length > 0 };
  },
  begin(world, { id, params }, { nodes }) {
    const rollout = { nodes, entry: params["to"], graceNs: params["grace"], intervalNs: params["interval"] };
    world.supervisor.deploy(rollout, id, world.cause);
  },
  end() {},
};
