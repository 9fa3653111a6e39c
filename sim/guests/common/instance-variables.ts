/** The environment variables with which an instance finds its place in its cluster. */
import type { ServiceConfig } from "../../scenario/services/config.ts";

/** `self` is one of the `nodes`, or a machine of the test. */
export function instanceVariables(service: ServiceConfig, self: string, nodes: readonly string[], address: string) {
  const { instances = service.instances.length > 0 ? service.instances : nodes, formatted } = service.peers ?? {};
  const index = instances.indexOf(self);
  const peers = formatted ?? instances;
  return {
    HOSTNAME: self,
    SPLITBRAIN_INDEX: String(index + 1),
    SPLITBRAIN_ADDRESS: address,
    SPLITBRAIN_PEERS: peers.join(","),
    SPLITBRAIN_OTHERS: peers.filter((_, position) => position !== index).join(","),
  };
}
