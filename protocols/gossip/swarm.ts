/** How hunts vary the gossip protocols. */
import {
  givesGuarantees,
  ms,
  type SessionGuarantees,
  type Swarm,
  type SwarmAction,
  type SwarmPlan,
  type SwarmRandom,
  type SwarmRun,
  type SwarmSetup,
} from "../../sim/protocol.ts";
import type { Options as PlumtreeOptions } from "./plumtree/options.ts";
import type { Options as RumourOptions } from "./rumours/options.ts";
import type { Options as SwimOptions } from "./swim/options.ts";

/** A node returns with an empty disk, and relearns from its peers. */
const diskLoss: SwarmAction = ({ nodes, faultsEndMs }, random) => [
  { at: `${random.whole(0, faultsEndMs - 50)}ms`, for: "50ms", crash: random.pick(nodes), lose: "disk" },
];

const EARLY_LEAVE = "50ms";

function planOfItems({ options }: SwarmSetup<SessionGuarantees>, random: SwarmRandom): SwarmPlan {
  const without = [
    // A session would wait forever for a write that only the lost disk had.
    ...(givesGuarantees(options) ? ["diskLoss"] : []),
    ...(random.chance(0.3) ? ["skew", "retries", "diskLoss"] : []),
  ];
  return { timescaleMs: 200, without };
}

const sharedByStores = { actions: { diskLoss }, plan: planOfItems };

export const rumoursSwarm: Swarm<RumourOptions> = {
  ...sharedByStores,
  nodes: [1, 2, 3, 3, 4, 5],
  options: {
    antiEntropy: ["off", "push", "pull", "both", "both"],
    cycle: ["50ms", "50ms..100ms"],
    antiEntropyPeriod: ["100ms"],
  },
};

export const plumtreeSwarm: Swarm<PlumtreeOptions> = {
  ...sharedByStores,
  nodes: [2, 3, 4, 5, 5, 6, 7],
  options: {
    active: [2, 3, 3, 5],
    passive: [2, 30],
    shuffle: ["400ms", "1s"],
    patience: ["20ms", "60ms"],
    exchange: ["0s", "200ms", "200ms", "200ms"],
  },
};

/** Whether a member leaves so early that no other fault or lost message can have caused it to be declared dead. */
function leavesWhileAlive({ faults, uses }: SwarmRun): boolean {
  return faults.some((fault) => "leave" in fault && fault["at"] === EARLY_LEAVE) && !uses("flaky");
}

export const swimSwarm: Swarm<SwimOptions> = {
  nodes: [2, 3, 3, 4, 5, 5, 6],
  options: { helpers: [0, 1, 3], suspicion: [0, 1, 2, 4], forgetAfter: ["0s", "0s", "0s", "400ms"] },
  actions: {
    diskLoss,
    leave: ({ nodes, faultsEndMs }, random) => [
      { at: random.pick([EARLY_LEAVE, `${random.whole(0, faultsEndMs)}ms`]), leave: random.pick(nodes) },
    ],
  },
  plan: ({ options: { period } }) => ({
    timescaleMs: (2 * period) / ms(1),
    expect(run) {
      // Members that agree could all have missed the failure. The run lasts long enough only if it checks convergence.
      const endsAlone = run.nodes.length === 2 && !run.uses("join");
      const mustDetect = run.options.forgetAfter === 0 && leavesWhileAlive(run) && !endsAlone;
      return mustDetect ? { "detection.count": ">= 1" } : {};
    },
  }),
};
