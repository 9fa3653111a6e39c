/** The clients, keys and rate of operations that suit each kind of run. */
import { factor, weighted } from "../design.ts";
import type { RunKind } from "../run-kinds.ts";

const CLIENTS = factor<number>("clients", [1, 2, 2, 3, 3, 4]);
/** With 16 keys, most are written once, so no later write hides a lost one. */
const KEYS = factor<number>("keys", [1, 1, 1, 2, 2, 3, 6, 16]);
/** Few keys would make the history of a long run too hard to check. */
const KEYS_OF_LONG_RUN = factor("keys", [3, 3, 6, 16, 100]);
/** The operations of a burst must conflict. */
const KEYS_OF_EPISODES = factor("keys", [1, 1, 1, 2, 3]);
/** Each key has its own race. */
const KEYS_OF_TINY_RUN = factor("keys", [2, 8, 24, 24]);
const KEYS_OF_OUTLASTING_RUN = factor("keys", [1, 2, 6, 16, 16]);
/** Operations per timescale while faults occur. */
const LOAD = factor<number>("load", [2, 3, 5, 5, 8, 14]);
/** The operations of a long run while faults occur. */
const LONG_LOAD = factor("long load", [500, 800, 1_100]);
const STYLE = factor<string>(
  "style",
  weighted([
    ["think", 3],
    ["surges", 5],
    ["steady", 4],
    ["gaps", 4],
    ["bursts", 2],
    ["stops", 2],
  ]),
);
/** Nothing expires while clients keep renewing it. */
const STYLE_OF_OUTLASTING_RUN = factor("style", ["surges", "surges", "stops", "stops", "steady", "gaps"]);
const STYLE_OF_LONG_RUN = factor("style", ["steady", "steady", "steady", "gaps"]);
/** Clients must be on both sides of a partition. Bursts at its end see more than a steady load. */
const CLIENTS_IN_CHURN = factor("clients", [2, 3, 4, 5]);
const KEYS_IN_CHURN = factor("keys", [1, 1, 1, 2, 4, 12]);
const LOAD_IN_CHURN = factor("load", [1, 2, 4, 7]);
const STYLE_IN_CHURN = factor("style", ["probes", "probes", "probes", "steady", "think"]);
/** The factors of usual runs, and what the other kinds have in their place. */
const USUAL = { clients: CLIENTS, keys: KEYS, style: STYLE, load: LOAD };
const BY_KIND: { readonly [Kind in RunKind]?: { readonly [Name in keyof typeof USUAL]?: (typeof USUAL)[Name] } } = {
  long: { keys: KEYS_OF_LONG_RUN, style: STYLE_OF_LONG_RUN, load: LONG_LOAD },
  outlasting: { keys: KEYS_OF_OUTLASTING_RUN, style: STYLE_OF_OUTLASTING_RUN },
  tiny: { keys: KEYS_OF_TINY_RUN },
  phased: { keys: KEYS_OF_EPISODES },
  churn: { clients: CLIENTS_IN_CHURN, keys: KEYS_IN_CHURN, style: STYLE_IN_CHURN, load: LOAD_IN_CHURN },
};
export const loadFactors = (kind: RunKind): typeof USUAL => ({ ...USUAL, ...BY_KIND[kind] });
