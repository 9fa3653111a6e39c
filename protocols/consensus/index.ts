/** What the consensus protocols and the stores share, because it is not part of any algorithm. */
export * from "./batches.ts";
export * from "./command.ts";
export * from "./duplicates.ts";
export * from "./key-value.ts";
export * from "./machine-host.ts";
export * from "./parallel-sync.ts";
export * from "./preferred-leader.ts";
export * from "./requests.ts";
export * from "./sessions.ts";
export * from "./state-machine.ts";
export * from "./with-machine.ts";
export type { Store } from "./store.ts";
