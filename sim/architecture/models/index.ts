/** The models that `uses` accepts. */
import { cache, ownerOfKey, type CacheShown } from "../../../protocols/cache/index.ts";
import { lwwRegister, type LwwRegisterShown } from "../../../protocols/lww-register/index.ts";
import { quorumStore, type QuorumStoreShown } from "../../../protocols/quorum-store/index.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { longestTime } from "../../scenario/contract/guarantees.ts";
import type { ModelPorts } from "../types.ts";
import { databaseModel } from "./database.ts";
import { kafkaModel } from "./kafka.ts";
import type { Model } from "./model.ts";
import { queueModel } from "./queue.ts";
import { raftModel } from "./raft.ts";

/** The default estimate of a store's recovery time, as a multiple of its timeout or gossip period. */
const TIMEOUTS = 4;

const cacheModel: Model = {
  name: "cache",
  protocol: cache,
  mutants: cache.mutants,
  methods: ["read", "write", "delete", "add", "lease"],
  recoveryTime: () => 0,
  store: {
    conditions: ["ifValue", "ifNewer", "once", "lease", "ttl"],
    isCache: true,
    nodeFor: ownerOfKey,
    contents: (nodes: readonly CacheShown[]) =>
      nodes.flatMap(({ entries }) =>
        [...entries.entries()].map(([key, { value }]) => [key, { value, version: 0 }] as const),
      ),
  },
};

const registerModel: Model = {
  name: "lww-register",
  protocol: lwwRegister,
  methods: ["read", "write", "delete"],
  recoveryTime: ({ gossipPeriod }) => TIMEOUTS * gossipPeriod[1],
  store: {
    contents: (nodes: readonly LwwRegisterShown[]) =>
      nodes.flatMap(({ registers }) =>
        [...registers.entries()].map(([key, { value, stamp }]) => [key, { value, version: stamp }] as const),
      ),
  },
};

const quorumModel: Model = {
  name: "quorum-store",
  protocol: quorumStore,
  methods: ["read", "write", "delete"],
  count: 3,
  recoveryTime: ({ patience }) => TIMEOUTS * patience,
  store: {
    contents: (nodes: readonly QuorumStoreShown[]) =>
      nodes.flatMap(({ items }) =>
        [...items.entries()].map(([key, { value, stamp }]) => [key, { value, version: stamp }] as const),
      ),
  },
};

export const models: { readonly [Name in keyof ModelPorts]: Model } = {
  "primary-backup-kv": databaseModel,
  raft: raftModel,
  "quorum-store": quorumModel,
  "lww-register": registerModel,
  cache: cacheModel,
  kafka: kafkaModel,
  "work-queue": queueModel,
};

/** A user's store. Handlers call its operations as they are. */
export const customModel = (protocol: AnyProtocol): Model => ({
  name: protocol.name,
  protocol,
  methods: Object.keys(protocol.onRequest),
  recoveryTime: (options) => TIMEOUTS * longestTime(protocol, options),
  store: {},
});
