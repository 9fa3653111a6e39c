/** How hunts vary replica-set. */
import { ms, type Settings, type Swarm, type SwarmAction } from "../../sim/protocol.ts";
import type { Options } from "./options.ts";

/**
 * The manual's two primaries. The old one keeps a minority and all clients, and its clock runs slow or stops, so that it
 * steps down late.
 */
const twoPrimaries: SwarmAction<Options> = ({ options, nodes, faultsEndMs }, random) => {
  const at = random.whole(Math.min(100, faultsEndMs - 1), Math.max(100, Math.floor(faultsEndMs / 3)));
  const lengthMs = Math.min(faultsEndMs - at, random.whole(2, 6) * Math.ceil(options.electionTimeout / ms(1)));
  const timing = { at: `${at}ms`, for: `${Math.max(1, lengthMs)}ms` };
  const minority = nodes.length >= 5 && random.chance(0.8) ? ["leader", "follower"] : ["leader"];
  const slowClock: Settings = random.pick([{ drift: "-500000ppm" }, { stopped: true }]);
  return [
    { ...timing, partition: [minority, "rest"] },
    { ...timing, skew: { nodes: "leader", ...slowClock } },
  ];
};

export const swarm: Swarm<Options> = {
  nodes: [1, 2, 3, 3, 3, 3, 4, 5, 5, 5],
  options: {
    w: ["majority", "majority", "majority", "1", "1", "2"],
    wtimeout: [null, null, "300ms"],
    readConcern: ["local", "majority", "majority", "linearizable"],
    readPreference: ["primary", "primaryPreferred", "secondary", "secondaryPreferred", "nearest", "nearest"],
    causalConsistency: [true, true, false],
    localThreshold: [],
    arbiters: [],
    priorities: [],
    retryAfter: ["100ms", "200ms"],
    heartbeatInterval: ["100ms"],
    electionTimeout: ["300ms", "300ms", "400ms", "400ms", "800ms"],
  },
  actions: { twoPrimaries },
  plan: ({ options: { readConcern, electionTimeout } }) => ({
    options: {
      ...(readConcern === "linearizable" && { readPreference: "primary", causalConsistency: false }),
      // Only with slow heartbeats does the primary retransmit between them.
      ...(electionTimeout >= ms(800) && { heartbeatInterval: "250ms" }),
    },
    timescaleMs: electionTimeout / ms(1),
    settleMs: 2_000,
    // The guarantees' deadlines are for MongoDB's timeouts. Each split vote costs another election timeout.
    expect({ options }) {
      const within = `${Math.ceil((10 * options.electionTimeout) / ms(1))}ms`;
      return { progress: { within }, converged: { within } };
    },
  }),
};
