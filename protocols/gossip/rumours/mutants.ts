/** Injected bugs: each breaks one rule of rumour mongering or anti-entropy. */
import type { NodeId } from "../../../sim/protocol.ts";
import { review } from "./mongering.ts";
import { isNewer } from "../stamps.ts";
import { onWrite } from "./spreading.ts";
import type { Rules } from "./state.ts";

interface RumourMutant {
  readonly summary: string;
  readonly needs?: { readonly [option: string]: string | number | boolean };
  readonly rules?: Partial<Rules>;
  readonly onRequest?: { readonly write: typeof onWrite };
}

export const mutants: { readonly [name: string]: RumourMutant } = {
  "gives-up-at-once": {
    summary:
      "A node ignores `k` and drops a rumour after the first redundant cycle, so many more nodes miss the write.",
    needs: { k: 4 },
    rules: { review: (rumour, ctx) => (rumour.told === "in vain" ? undefined : review(rumour, ctx)) },
  },
  "nobody-tells-the-last": {
    summary: "Peer selection skips the last node in the list, so that node never receives a push.",
    needs: { rumours: "push", antiEntropy: "push" },
    rules: { partner: (_, ctx) => ctx.pick(ctx.peers.length > 1 ? ctx.peers.slice(0, -1) : ctx.peers) as NodeId },
  },
  "last-heard-wins": {
    summary: "An incoming write always replaces the stored one, even if it is older.",
    rules: { isNewer: (a, b) => b === undefined || a.stamp !== b.stamp || a.node !== b.node },
  },
  "ties-not-broken": {
    summary:
      "Equal timestamps have no tie-break, so each node keeps the write that it received first and the replicas diverge permanently.",
    rules: { isNewer: (a, b) => isNewer(a, b) && a.stamp !== b?.stamp },
  },
  "compares-keys-alone": {
    summary: "The anti-entropy checksum covers only keys, so replicas with different values appear to be in sync.",
    rules: { hashOf: (key) => key.length * 31 + key.charCodeAt(key.length - 1) },
  },
  "duplicate-written-again": {
    summary: "A late duplicate of a write gets a new timestamp, so it overwrites its client's next write.",
    needs: { readYourWrites: true },
    onRequest: { write: onWrite },
  },
};
