import type { Distribution } from "../../kernel/distribution.ts";
import type { FaultDefinition } from "./fault.ts";
import { chooseLinks, eachDirection, linkShape } from "./links.ts";

/** Latency added to every message on some links, each way. */
export const slow: FaultDefinition = {
  kind: "slow",
  summary: "Adds latency to every message to and from the selected nodes.",
  source: "Huang et al., “Gray failure: the Achilles' heel of cloud-scale systems”, HotOS 2017.",
  params: linkShape({ by: { type: "distribution", summary: "The latency added to each message." } }),
  strikesClients: true,
  choose: chooseLinks,
  begin(world, fault, struck) {
    const by = (fault.params.value as { by: Distribution }).by;
    eachDirection(struck, (from, to) => world.network.worsen({ fault: fault.id, stream: fault.streamName, type: "slow", by }, from, to));
  },
  end(world, fault) {
    world.noteLingering(world.network.lastArrivalNs(fault.id));
    world.network.mend(fault.id);
  },
};
