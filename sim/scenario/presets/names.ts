/** The words that operators use for systems and for nodes. */
import { isSeq } from "yaml";
import type { Selector } from "../../world/config.ts";
import type { Reader } from "../reading/reader.ts";

const PATRONI = "write `protocol: patroni`, which is PostgreSQL with automatic failover, and takes its settings";

/** For systems that have no preset of the same name: the protocol, and the lines to write. */
export const NEAREST_PROTOCOLS: ReadonlyMap<string, readonly [protocol: string, hint: string]> = new Map([
  ["postgres", ["patroni", PATRONI]],
  ["postgresql", ["patroni", PATRONI]],
  ["redis", ["redis-sentinel", "write `protocol: redis-sentinel`, which takes redis.conf; Redis Cluster has no model"]],
  ["sentinel", ["redis-sentinel", "write `protocol: redis-sentinel`"]],
  ["2pc", ["two-phase-commit", "write `protocol: two-phase-commit`, in which n1 is the coordinator"]],
  [
    "gossip",
    [
      "lww-register",
      "`lww-register` is a store that gossips; `gossip-rumours` spreads updates, and `gossip-swim` membership",
    ],
  ],
  ["mongo", ["mongodb", "write `protocol: mongodb`"]],
  [
    "riak",
    [
      "quorum-store-siblings",
      "Riak has no preset; for a model of its kind, write `protocol: quorum-store-siblings` and `options: { N: 3, R: 2, W: 2, quorum: sloppy }`",
    ],
  ],
  [
    "consul",
    [
      "raft",
      "Consul has no preset; for Raft with its default timeouts, write `protocol: raft`, `options: { heartbeat: 500ms, electionTimeout: 5s..10s, preVote: true, checkQuorum: true }` and `workload: { from: 12s }`",
    ],
  ],
]);

export const OF_LEADERS = {
  primary: "leader",
  master: "leader",
  standby: "follower",
  secondary: "follower",
  replica: "follower",
  standbys: "followers",
  secondaries: "followers",
  replicas: "followers",
};

/** `leader` for `primary`. Any other word stays as it is. */
export const roleCalled = (word: string): string => new Map(Object.entries(OF_LEADERS)).get(word) ?? word;

function namesNode(word: string, { document }: Reader): boolean {
  const nodes = document.resolve(document.yaml.get("nodes", true));
  return isSeq(nodes) && nodes.items.map(String).includes(word);
}

/** In any protocol, `primary` and `master` select a node with that role, or else the leader. */
export function leaderSynonym(word: string, reader: Reader): Selector | undefined {
  const isSynonym = (word === "primary" || word === "master") && reader.format?.preset === undefined;
  return isSynonym && !namesNode(word, reader) ? { type: "leader", word } : undefined;
}

/** The selector that a word stands for in a preset, unless a node has that name. */
export function selectorFor(word: string | undefined, reader: Reader): string | undefined {
  const preset = reader.format?.preset;
  if (preset === undefined || word === undefined || namesNode(word, reader)) return word;
  const words = new Map(Object.entries({ ...(!preset.isLeaderless && OF_LEADERS), ...preset.selectors }));
  return words.get(word) ?? word;
}

/** `controller-2` for `sentinel2`, if the preset's word for that role is `sentinel`. */
export function nodeCalled(name: string, reader: Reader): string | undefined {
  const [, word, number] = /^([a-z]+)-?(\d+)$/.exec(name) ?? [];
  const role = /\((\w+)\)$/.exec(selectorFor(word, reader) ?? "")?.[1];
  return role && `${role}-${number}`;
}
