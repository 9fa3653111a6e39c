/** How hunts vary primary-backup. */
import { ms, type Settings, type Swarm, type SwarmAction } from "../../sim/protocol.ts";
import { type Options } from "./options.ts";

const PRIMARY = "role(primary)";

/** The primary loses its backups, accepts writes that they lack, and is then away until another has been promoted. */
const divergeAndFailOver: SwarmAction<Options> = ({ options: { deadAfter }, faultsEndMs }, random) => {
  const faults: Settings[] = [];
  const outageMs = Math.ceil((2 * deadAfter) / ms(1)) + 400;
  for (let at = random.whole(200, 700); at + 200 + outageMs <= faultsEndMs; at += outageMs + random.whole(200, 600)) {
    const lagMs = random.whole(50, 200);
    const failure = random.pick(["isolate", "isolate", "crash", "pause"]);
    faults.push(
      { at: `${at}ms`, for: `${lagMs}ms`, block: { from: PRIMARY, to: "role(backup)" } },
      { at: `${at + lagMs}ms`, for: `${outageMs}ms`, [failure]: PRIMARY },
    );
  }
  return faults;
};

/** Clients still reach a primary that the controllers and the backups have given up on. */
const splitBrain: SwarmAction<Options> = ({ faultsEndMs }, random) => {
  const at = random.whole(Math.min(300, faultsEndMs - 1), Math.max(300, Math.floor(faultsEndMs / 3)));
  const timing = { at: `${at}ms`, for: `${Math.max(1, faultsEndMs - at)}ms` };
  const links = random.pick([["role(controller)"], ["role(controller)", "role(backup)"]]);
  return links.map((to) => ({ ...timing, block: { from: PRIMARY, to } }));
};

export const swarm: Swarm<Options> = {
  roles: { controller: [3], database: [2, 3, 3, 3, 4] },
  options: {
    replication: [
      "asynchronous",
      "semi-synchronous",
      "majority",
      "majority",
      "synchronous",
      "synchronous-standby",
      "synchronous-standby-strict",
    ],
    fencing: [true, true, false],
    heartbeat: ["100ms"],
    deadAfter: ["300ms", "500ms"],
    positionTimeout: ["50ms", "1s"],
    // The controllers' own heartbeats are most of a run's events.
    "config.heartbeat": ["100ms"],
    "config.electionTimeout": ["250ms..500ms"],
  },
  targets: [PRIMARY],
  // Rows are a list, but the history is checked as a set.
  without: ["repeatedValues"],
  actions: { divergeAndFailOver, splitBrain },
  plan: ({ options: { replication, deadAfter } }, random) => ({
    options: replication === "semi-synchronous" && random.chance(0.5) ? { semiSyncTimeout: "200ms" } : {},
    timescaleMs: deadAfter / ms(1),
    settleMs: 2_000,
  }),
};

/** Most runs of `primary-backup-kv` read from backups. */
export const replicaSwarm: Swarm<Options> = {
  ...swarm,
  roles: { controller: [3], database: [2, 2, 3, 3, 4] },
  plan(setup, random) {
    const { options, ...rest } = swarm.plan?.(setup, random) ?? {};
    const replicas = {
      readFrom: random.pick(["backups", "any"]),
      applyLag: random.pick([undefined, "exponential(10ms)", "exponential(40ms)", "50ms..150ms"]),
      staleReads: random.pick(["accept", "primary-after-write", "wait-for-position", "wait-for-position"]),
      primaryWindow: "200ms",
    };
    // Session guarantees need several operations within one apply lag.
    const workload = random.chance(0.6) ? { think: "5ms..200ms" } : {};
    return { ...rest, workload, options: { ...options, ...(random.chance(0.85) && replicas) } };
  },
};
