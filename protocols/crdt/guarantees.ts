/** What the CRDTs guarantee with their options. */
import { ms, sessionLevels, type Guarantees, type GuaranteeSetup } from "../../sim/protocol.ts";
import { gossipDeadline, mayLoseReplica, gossipRounds } from "../gossip/index.ts";
import type { Options } from "./state.ts";

const DEFAULT_PERIOD = ms(200);
const USUAL_DEADLINE = ms(3_000);
const MAX_NODES = 1_000;

/** The types in which no update overwrites a concurrent one, and whose model lets `writes.lost` count them. */
const LOSSLESS = ["g-counter", "g-set", "2p-set", "or-set", "orswot"];

export function convergence({ gossipPeriod, fanout }: Options, { nodes }: GuaranteeSetup): Guarantees {
  if (nodes.length > 0) return gossipDeadline(gossipPeriod, fanout, nodes.length, fanout && DEFAULT_PERIOD);

  // A scenario's default duration is chosen without its nodes, so it allows for the largest cluster.
  const withinNs = fanout === undefined ? 0 : gossipRounds(MAX_NODES, fanout) * DEFAULT_PERIOD;
  return withinNs > USUAL_DEADLINE ? { converged: { within: `${withinNs}ns` } } : {};
}

export function safety(type: string, options: Options, setup: GuaranteeSetup): Guarantees {
  if (LOSSLESS.includes(type)) return { "writes.lost": !mayLoseReplica(setup) && "== 0" };

  // A retried write is applied again, and can then replace a later one.
  const keepsSessions = type === "lww-register" && !setup.uses("retries") && !setup.uses("repeatedValues");
  return keepsSessions ? sessionLevels(options) : {};
}
