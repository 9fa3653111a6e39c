/**
 * Estimates how many acknowledged writes each replica lacks, from the values that its `replicated` hook returns. If
 * clients wrote x = 1, 2 and 3 in turn, and a replica has x = 1, it lacks two. key-writes.ts has that rule for each
 * data type.
 *
 * Each replica has a backlog of missing writes. Every acknowledged write enters it, and leaves it once the replica's
 * value reflects it. It is not looked for again until a restart or `forget`, so a sample costs only the backlog.
 * Times are event ids.
 */
import { Log } from "../../../data/log.ts";
import { PassingMap } from "../../../data/passing-map.ts";
import { SortedMap } from "../../../data/sorted-map.ts";
import { minOf } from "../../../data/sum.ts";
import { isReadOnly } from "../../../metrics/operations.ts";
import type { TraceEvent } from "../../../trace/event.ts";
import type { Run } from "../../../run/run.ts";
import { writtenValue, type DataType, type KeyWrites, type Reflects, type Write } from "./key-writes.ts";
import type { Mark, ReplicaReader } from "./reader.ts";
import { versionedValuesOf, versionOfValue } from "./versions.ts";

interface KeyedWrite extends Write {
  readonly key: string;
}

interface Replica {
  /** The backlog by key, in the order of acknowledgement. */
  missing: Map<string, Write[]>;
  /** How many of the acknowledged writes have entered the backlog so far. */
  writesAdded: number;
  /** It may have lost writes that it had, so the backlog must start again. */
  needsReset?: boolean;
  /** Whether it is meant to store a key, as of the last time that it was running. */
  holds?: (key: string) => boolean;
}

export class ValueReader implements ReplicaReader {
  readonly unit = "write";
  readonly names: readonly string[];
  readonly #run: Run;
  readonly #dataType: DataType;
  readonly #replicas: Replica[];
  readonly #writesByKey = new Map<string, KeyWrites>();
  /** By operation. */
  readonly #pending = new PassingMap<KeyedWrite>();
  /** In the order of their acknowledgement. */
  readonly #acknowledged: KeyedWrite[] = [];
  /** How many of them have had their versions looked up. */
  #versionsRead = 0;
  #lastEvent = 0;
  /** Some replica has shown a value that the clients' writes explain. */
  #hasRecognizedValue = false;
  /** A decrement or a custom update can hide a missing write, or look like one. */
  #hasOtherUpdates = false;

  constructor(run: Run, dataType: DataType) {
    this.names = run.scenario.world.nodes;
    this.#run = run;
    this.#dataType = dataType;
    this.#replicas = this.names.map(() => ({ missing: new Map(), writesAdded: 0 }));
  }

  get isMeasured(): boolean {
    return this.#hasRecognizedValue && !this.#hasOtherUpdates;
  }

  event(event: TraceEvent): void {
    const { id, kind, name, node } = event;
    this.#lastEvent = id;
    if (kind === "boot") {
      if (node < this.names.length) this.#replicas[node]!.needsReset = true;
      return;
    }
    if (kind === "emit" || isReadOnly(name)) return;

    if (!this.#dataType.updates.includes(name)) this.#hasOtherUpdates ||= kind === "ok";
    else if (kind === "invoke") this.#onWriteInvoked(event);
    else this.#onWriteEnded(event);
  }

  forget(node: number): void {
    this.#replicas[node]!.needsReset = true;
  }

  /** Updates a node's backlog. Returns whether it has a copy of the data, or undefined if it is down. */
  refresh(node: number): boolean | undefined {
    // `acting` is the node's running protocol and state.
    const { acting, isByzantine } = this.#run.world.nodes[node]!;
    const replica = this.#replicas[node]!;
    if (acting !== undefined && replica.needsReset) {
      replica.missing = new Map();
      replica.writesAdded = 0;
      replica.needsReset = false;
    }
    if (acting?.protocol.holds !== undefined) {
      const { protocol, state } = acting;
      replica.holds = (key) => protocol.holds!(state, key);
    }

    this.#readNewVersions();
    this.#addNewWrites(replica);
    if (acting === undefined) return undefined;

    const data: unknown = isByzantine ? undefined : acting.replicated();
    if (data === undefined) return false;

    const versioned = replica.missing.size > 0 ? versionedValuesOf(this.#run, node) : undefined;
    for (const [key, writes] of replica.missing) {
      const version = versioned?.(key)?.version;
      const reflects = this.#interpret(key, entryOf(data, key, acting.protocol), writes, version);
      const stillMissing = replica.holds?.(key) === false ? [] : writes.filter((write) => !reflects?.(write));
      if (stillMissing.length > 0) replica.missing.set(key, stillMissing);
      else replica.missing.delete(key);
    }
    return true;
  }

  /** Returns a function that counts how many of the writes acknowledged by now a replica lacks. */
  mark(): Mark | undefined {
    const markedEvent = this.#acknowledged.at(-1)?.acknowledged;
    if (markedEvent === undefined) return undefined;

    return (replica) => {
      let count = 0;
      for (const writes of this.#replicas[replica]!.missing.values()) {
        count += writes.findLastIndex(({ acknowledged }) => acknowledged <= markedEvent) + 1;
      }
      return count;
    };
  }

  #onWriteInvoked({ id, name, key, data, operation }: TraceEvent): void {
    const write = { key, name, argument: data, invoked: id, acknowledged: Infinity };
    if (!this.#writesByKey.has(key)) this.#writesByKey.set(key, new this.#dataType.Writes());
    this.#writesByKey.get(key)!.invoke(write);
    this.#pending.set(operation, write);
  }

  #onWriteEnded({ id, kind, operation }: TraceEvent): void {
    const write = this.#pending.get(operation);
    this.#pending.delete(operation);
    if (write === undefined || kind !== "ok") return;

    write.acknowledged = id;
    write.applied = id;
    this.#writesByKey.get(write.key)!.acknowledge?.(write);
    this.#acknowledged.push(write);
  }

  #readNewVersions(): void {
    if (this.#versionsRead === this.#acknowledged.length) return;

    const nodes = this.names.flatMap((_, node) => versionedValuesOf(this.#run, node) ?? []);
    for (const write of this.#acknowledged.slice(this.#versionsRead)) {
      write.version = versionOfValue(nodes, write.key, writtenValue(write));
    }
    this.#versionsRead = this.#acknowledged.length;
  }

  #addNewWrites(replica: Replica): void {
    while (replica.writesAdded < this.#acknowledged.length) {
      const write = this.#acknowledged[replica.writesAdded]!;
      const backlog = replica.missing.get(write.key);
      if (backlog !== undefined) backlog.push(write);
      else if (replica.holds?.(write.key) !== false) replica.missing.set(write.key, [write]);
      replica.writesAdded += 1;
    }
  }

  /** Returns a test of whether an entry reflects a write of the backlog. Undefined if no writes explain the entry. */
  #interpret(key: string, entry: unknown, backlog: readonly Write[], version?: number): Reflects | undefined {
    const writes = this.#writesByKey.get(key)!;
    const oldest = minOf(backlog, ({ invoked }) => invoked);

    // An entry is a record with the value and its version, or else the value itself.
    const valueField = this.#run.scenario.protocol.drawn?.replicas?.value ?? "value";
    const innerValue: unknown = Object(entry)[valueField];
    let reflects = innerValue === undefined ? undefined : writes.read(innerValue, this.#lastEvent, oldest, version);
    reflects ??= writes.read(entry, this.#lastEvent, oldest, version);

    if (entry !== null && reflects !== undefined) this.#hasRecognizedValue = true;
    return reflects;
  }
}

/** What a replica stores under a key. Null if the key is absent or deleted. */
function entryOf(data: unknown, key: string, protocol: Run["scenario"]["protocol"]): unknown {
  const entry: unknown = data instanceof SortedMap ? data.get(key) : Object(data)[key];
  if (entry === undefined || protocol.isTombstone?.(entry) === true) return null;
  return entry instanceof Log ? entry.slice() : entry;
}
