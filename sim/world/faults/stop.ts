import { seconds } from "../../kernel/time.ts";
import type { Shape } from "../../protocol.ts";
import type { FaultDefinition } from "./fault.ts";
import { kill } from "./kill.ts";

/** The default is Docker's. */
export const grace: Shape = {
  type: "duration",
  default: seconds(10),
  summary: "How long a process may run after SIGTERM before it is killed.",
};

export const stop: FaultDefinition = {
  ...kill,
  kind: "stop",
  summary:
    "Sends SIGTERM to processes, and kills them after a grace period. They restart once they have ended and the fault has too.",
  source: "`docker stop`, and the termination of Kubernetes pods.",
  beside: { grace },
  begin(world, fault, struck) {
    for (const index of struck.nodes) {
      world.simulated(index).holdAfterExit(fault.id);
      world.supervisor.stop(index, fault.params["grace"] as number, fault.id, world.cause);
    }
  },
};
