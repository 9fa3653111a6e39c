// @module-tag extended
/**
 * Compares each replica's catch-up time with its states, for the whole registry, on a network that reorders messages.
 *
 * Each write has a key of its own, so a replica has the write exactly when its data has that key. Stores that order
 * concurrent writes by a version also run with three keys, where a replica needs the winner.
 */
import { describe, expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { SortedMap } from "../../sim/data/sorted-map.ts";
import { defineProtocol, ms } from "../../sim/protocol.ts";
import { review, type Run } from "../../sim/run/run.ts";
import { run, startRun } from "../runs.ts";
import type { Scenario } from "../../sim/scenario/scenario.ts";
import type { TraceSink } from "../../sim/trace/event.ts";
import { dated, isNightly } from "../cases.ts";
import { apart, scenarioWith, step } from "../record/copies/scripted.ts";

const HEALED_NS = ms(2500);
const MANY_KEYS = 1_000_000;
const SEEDS = isNightly ? [1, 2, 3, 4, 5, 6].map(dated) : [3];

const WITHOUT_METRIC: { readonly [protocol: string]: string } = {
  abd: "a write needs only a majority, and the replicas are not meant to converge",
  "dns-plans": "its clients only read",
  "gossip-swim": "its clients have no operations",
  "outbox-saga": "its services store different data",
  "two-phase-commit": "its participants store different keys",
  "work-queue": "its queue is not replicated",
  workflow: "its histories are not replicated",
};

/** What a node stored from this time on. */
interface State {
  readonly node: string;
  readonly timeNs: number;
  readonly data: any;
}

interface Write {
  readonly key: string;
  readonly argument: any;
  /** From the reply, if it has one. */
  readonly version: any;
  readonly invokedNs: number;
  /** Infinity if it was not acknowledged. */
  readonly ackNs: number;
}

type Acting = NonNullable<Run["world"]["nodes"][number]["acting"]>;

/** How to see in a node's state whether it has a write. */
interface Reading {
  readonly keys: number;
  dataOf(acting: Acting): unknown;
  has(data: any, write: Write, states: readonly State[]): boolean;
}

const entryOf = (data: any, key: string): any => (data instanceof SortedMap ? data.get(key) : data?.[key]);

const byKey: Reading = {
  keys: MANY_KEYS,
  dataOf: (acting) => acting.replicated(),
  has: (data, { key }) => entryOf(data, key) != null,
};

/** A node has a write's value, or a value with a later version. */
function byVersion(fields: readonly string[], version: string): Reading {
  return {
    keys: 3,
    dataOf: (acting) => Object.assign({}, ...fields.map((field) => plain(Object(acting.show())[field]))),
    has(data, { key, argument, version: replied }, states) {
      if (data[key] === undefined) return false;
      if (data[key].value === argument) return true;

      // A retried write is stored under several versions, so the reply decides. Without either, the write had lost.
      const stored = states.find((state) => state.data[key]?.value === argument)?.data[key];
      return data[key][version] > ([replied].flat()[0] ?? stored?.[version] ?? -Infinity);
    },
  };
}

/** The protocols whose data is not a map from a write's key. */
const OTHER_READINGS: { readonly [protocol: string]: Reading } = {
  "crdt-tree": { ...byKey, dataOf: (acting) => entryOf(acting.replicated(), "tree") },
  kafka: { keys: 3, dataOf: storedRecords, has: (records, { argument }) => records[argument] === true },
};

/** The values in a broker's logs. */
function storedRecords(acting: Acting): unknown {
  const shown: any = acting.show();
  const batches = Object.keys(shown.ends ?? {}).flatMap((partition) => [...(shown[partition] ?? [])]);
  return Object.fromEntries(batches.flatMap(({ records }) => records.map(({ value }: any) => [value, true])));
}

/** With their defaults, these wait for every replica, and so none falls behind. */
const ASYNCHRONOUS: { readonly [protocol: string]: object } = {
  kafka: { acks: 1 },
  "primary-backup": { replication: "asynchronous" },
  "primary-backup-kv": { replication: "asynchronous" },
};

const plain = (data: any): unknown => (data instanceof SortedMap ? Object.fromEntries(data) : data);

function readingsOf(name: string): Reading[] {
  const { model, drawn } = protocols[name]!;
  const { field, version } = drawn?.replicas ?? {};
  const hasVersions = model === "kv" && field !== undefined && typeof version === "string";
  return [OTHER_READINGS[name] ?? byKey, ...(hasVersions ? [byVersion([field].flat(), version)] : [])];
}

/** A partition isolates the last node that may have data, while clients call the protocol's first update. */
function scenarioOf(name: string, seed: number, keys: number): Scenario {
  const { nodes, workload } = scenarioWith(name, {}).world;
  const update = workload.operations.find(({ f }) => f !== "read");
  const isolated = nodes.findLast((node) => !node.startsWith("controller"))!;

  return scenarioWith(name, {
    seed,
    options: ASYNCHRONOUS[name] ?? {},
    duration: "5s",
    network: { latency: "5ms..40ms" },
    workload: { rate: "30/s", keys, until: "2700ms", ...(update && { operations: { [update.f]: 1 } }) },
    faults: [apart(1.5, 2.5, isolated)],
  });
}

function simulate(scenario: Scenario, reading: Pick<Reading, "dataOf">) {
  const states: State[] = [];
  let nodes: Run["world"]["nodes"] = [];
  let previous = { node: -1, time: 0 };

  // An event is reported before its handler runs, so its node is read at the next event.
  const sink: TraceSink = {
    event({ node, time }) {
      const { id, acting } = nodes[previous.node] ?? {};
      if (acting !== undefined) states.push({ node: id!, timeNs: previous.time, data: copyOf(reading.dataOf(acting)) });
      previous = { node, time };
    },
  };
  const running = startRun(scenario, { sinks: [sink] });
  nodes = running.world.nodes;
  while (running.advance(Infinity));

  const { result, history } = review(running);
  return { result, states, writes: writesIn(history) };
}

/** A handler may change a plain record in place. */
const copyOf = (data: any): unknown => (data instanceof SortedMap ? data : { ...data });

function writesIn(history: ReturnType<typeof run>["history"]): Write[] {
  return history.flatMap(({ type, process, key, value, time }, position) => {
    if (type !== "invoke") return [];

    const end = history.slice(position + 1).find((event) => event.process === process);
    const ackNs = end?.type === "ok" ? end.time : Infinity;
    return [{ key: key!, argument: value, version: end?.version, invokedNs: time, ackNs }];
  });
}

/** From the heal until the replica's data is first complete, or Infinity. */
function timeUntil(states: readonly State[], replica: string, isComplete: (data: any) => boolean): number {
  const ofReplica = states.filter(({ node }) => node === replica);
  const atHeal = ofReplica.findLastIndex(({ timeNs }) => timeNs <= HEALED_NS);
  const complete = ofReplica.slice(atHeal).find(({ data }) => isComplete(data));
  return complete === undefined ? Infinity : Math.max(0, complete.timeNs - HEALED_NS);
}

function timeToHave(writes: readonly Write[], replica: string, states: readonly State[], { has }: Reading): number {
  return timeUntil(states, replica, (data) => writes.every((write) => has(data, write, states)));
}

const withPrecision = (timeNs: number): number => timeNs + Math.max(ms(1), 0.02 * timeNs);

test.each(Object.entries(WITHOUT_METRIC))("%s has no catch-up, because %s", (name) => {
  const { result } = run(scenarioOf(name, 1, 3));
  expect(result.impact!.groups.map(({ catchUp }) => catchUp)).toEqual([undefined]);
  expect(result.metrics["catchUp.timeNs"] ?? null).toBeNull();
});

/** Its lag is in log entries, and it has a test of its own. */
const SHARDED = "sharded-transactions";
const measured = Object.keys(protocols).filter((name) => !(name in WITHOUT_METRIC) && name !== SHARDED);

describe.each(measured)("%s", (name) => {
  test.each(readingsOf(name))("a replica has caught up when it has the earlier writes of $keys keys", (reading) => {
    let hasLagged = false;

    for (const seed of SEEDS) {
      const { result, states, writes } = simulate(scenarioOf(name, seed, reading.keys), reading);
      const acknowledged = writes.filter(({ ackNs }) => ackNs <= HEALED_NS);
      const begun = writes.filter(({ invokedNs }) => invokedNs <= HEALED_NS);
      const catchUps = result.impact!.groups[0]!.catchUp ?? [];
      if (acknowledged.length === 0) continue; // An election took until the heal.
      expect(catchUps).not.toEqual([]);

      for (const { replica, afterNs } of catchUps) {
        const label = `${replica}, seed ${seed}`;
        const exactNs = timeToHave(acknowledged, replica, states, reading);
        hasLagged ||= exactNs > 0;
        if (protocols[name]!.copies !== undefined) {
          expect(afterNs ?? Infinity, label).toBe(exactNs);
          continue;
        }

        // The manual's bounds for an estimate: never early, and late by a write in flight, and by 2% or 1 ms.
        const latestNs = timeToHave(begun, replica, states, reading);
        expect(afterNs ?? Infinity, label).toBeGreaterThanOrEqual(exactNs);
        expect(afterNs ?? Infinity, label).toBeLessThanOrEqual(withPrecision(latestNs));
      }

      const longestNs = Math.max(...catchUps.map(({ afterNs }) => afterNs ?? Infinity));
      expect(result.metrics["catchUp.timeNs"] ?? Infinity).toBe(longestNs);
    }
    expect(hasLagged).toBe(true);
  });
});

test.each(SEEDS)("a storage node has caught up when it has every shard's committed entries, with seed %i", (seed) => {
  const fields = ["shard-1/commitIndex", "shard-2/commitIndex", "shard-3/commitIndex"];
  const { result, states } = simulate(scenarioOf(SHARDED, seed, 10), { dataOf: (acting) => acting.show() });
  const beforeHeal = states.filter(({ timeNs }) => timeNs <= HEALED_NS);
  const committed = fields.map((field) => Math.max(...beforeHeal.map(({ data }) => data[field] ?? 0)));
  const catchUps = result.impact!.groups[0]!.catchUp!;
  expect(catchUps.at(-1)!.behind).toBeGreaterThan(0);

  for (const { replica, afterNs } of catchUps) {
    const exactNs = timeUntil(states, replica, (data) => fields.every((field, at) => data[field] >= committed[at]!));
    expect(afterNs, replica).toBeGreaterThanOrEqual(exactNs);
    expect(afterNs, replica).toBeLessThanOrEqual(withPrecision(exactNs));
  }
});

test("a sampled replica that gains one write and loses another has not caught up", () => {
  // A node adopts the whole state of a peer that has more keys.
  const protocol = defineProtocol<any, any, any>({
    name: "adopts-larger-state",
    model: "kv",
    boot: () => ({ values: {} }),
    onStart: (_state, ctx) => ctx.setTimer("gossip", ms(100)),
    onTimer: {
      gossip({ values }, ctx) {
        for (const peer of ctx.peers) ctx.send(peer, { type: "State", values });
        ctx.setTimer("gossip", ms(100));
      },
    },
    onMessage: {
      State(state, { values }) {
        if (Object.keys(values).length > Object.keys(state.values).length) state.values = values;
      },
    },
    onRequest: {
      write(state, request, ctx) {
        state.values = { ...state.values, [request.key]: request.value };
        ctx.reply(request, { type: "ok" });
      },
    },
    replicated: ({ values }) => values,
  });
  const script = [step(1.1, "n1", "write", 1, "a"), step(1.2, "n2", "write", 2, "b"), step(1.3, "n2", "write", 3, "c")];
  const fields = { nodes: 2, duration: "3s", workload: { script }, faults: [apart(1, 2.05, "n1")] };

  expect(run(scenarioWith(protocol, fields)).result.impact!.groups[0]!.catchUp).toEqual([
    { replica: "n1", behind: 2, afterNs: null },
    { replica: "n2", behind: 1, afterNs: null },
  ]);
});
