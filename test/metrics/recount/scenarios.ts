/** Random scenarios for the recounts. Times are in milliseconds here, and nothing is left to a default that a recount needs. */
import fc from "fast-check";

export interface Fault {
  readonly at: number;
  readonly for?: number;
  readonly [kind: string]: unknown;
}

export interface Case {
  readonly family: string;
  readonly protocol: string;
  readonly seed: number;
  readonly duration: number;
  readonly until: number;
  readonly warmup: number;
  readonly faults: readonly Fault[];
  readonly workload: { readonly [key: string]: unknown };
  /** Other keys of the scenario. */
  readonly more: { readonly [key: string]: unknown };
  /** An alert on `up == 0`, and perhaps a second rule that cannot fire. */
  readonly alert?: { readonly for: number; readonly hasBlindRule: boolean };
}

export const NODES = ["eu-a-1", "eu-b-1", "us-a-1"];
export const CLIENT_ZONES = { c1: "eu-a", c2: "eu-b", c3: "us-a" };
export const PRICES = {
  perNodeHour: 2,
  perMillionRequests: 3,
  perMillionSyncs: 5,
  perGBWritten: 7,
  perGBAcrossZones: 11,
  perGBAcrossRegions: 13,
};
export const SLO = { objective: 0.99, latency: 150, window: 3_600_000 };
export const MONITORING = { scrapeInterval: 100, minOutage: 400 };
export const SLICE = { from: 600, until: 1400 };

const time = (ms: number | undefined): string | undefined => (ms === undefined ? undefined : `${ms}ms`);

export function scenarioData({ protocol, seed, duration, until, warmup, faults, workload, more, alert }: Case): object {
  const common = {
    version: 2,
    seed,
    duration: time(duration),
    faults: faults.map((fault) => ({ ...fault, at: time(fault.at), for: time(fault.for) })),
  };
  if (protocol === "services") return { ...common, ...more };
  const at = Object.fromEntries(Object.values(CLIENT_ZONES).map((zone) => [zone, 1]));
  return {
    ...common,
    protocol,
    nodes: { eu: { a: 1, b: 1 }, us: { a: 1 } },
    workload: { clients: 3, at, from: "0s", until: time(until), warmup: time(warmup), ...workload },
    slices: { middle: { between: [time(SLICE.from), time(SLICE.until)] } },
    cost: PRICES,
    slo: { objective: `${100 * SLO.objective}%`, latency: time(SLO.latency), window: `${SLO.window / 1000}s` },
    ...(alert && {
      monitoring: { scrapeInterval: time(MONITORING.scrapeInterval), minOutage: time(MONITORING.minOutage) },
      alerts: [
        { name: "Down", expr: "up == 0", for: time(alert.for) },
        ...(alert.hasBlindRule ? [{ name: "Blind", expr: 'up{job="other"} == 0' }] : []),
      ],
    }),
    expect: { invariants: true },
    ...more,
  };
}

const { constant, constantFrom: oneOf, record } = fc;
const between = (min: number, max: number) => fc.noBias(fc.integer({ min, max }));
/** Never a multiple of 100 ms, at which samples are taken; and nor is the sum of two. */
const offBeat = (min: number, max: number) => between(min / 10, max / 10).map((tens) => 10 * tens + 3);
const node = oneOf(...NODES);
const rate = (min: number, max: number) => between(min, max).map((perSecond) => `${perSecond}/s`);
const timed = (kind: fc.Arbitrary<object>, at = offBeat(500, 1200), length = offBeat(50, 600)): fc.Arbitrary<Fault> =>
  fc.tuple(kind, at, length).map(([fault, start, ms]) => ({ ...fault, at: start, for: ms }));
const forGood = ({ for: _, ...fault }: Fault): Fault => fault;
const nodeFault = timed(fc.tuple(oneOf("crash", "pause", "isolate"), node).map(([kind, name]) => ({ [kind]: name })));
const lan = { network: { latency: "1ms..3ms" } };

const usual = {
  protocol: oneOf("raft", "lww-register", "quorum-store"),
  seed: between(1, 1_000_000),
  duration: constant(2550),
  until: oneOf(2000, 2550),
  warmup: oneOf(0, 400),
  faults: fc.array(fc.oneof(nodeFault, nodeFault, nodeFault.map(forGood)), { maxLength: 3 }),
  workload: record({ rate: rate(20, 50), timeout: oneOf("300ms", "10s") }),
  more: constant(lan),
};

const raft = constant("raft");
const operations = constant({ read: 2, write: 2, cas: 1 });

/** Two crashes, far enough apart that each outage has one cause, and short enough that none is partial. */
function blackouts(nodes: string[] | undefined, pending: fc.Arbitrary<number>, hasBlindRule: fc.Arbitrary<boolean>) {
  const crash = (at: number) =>
    timed(
      node.map((one) => ({ crash: nodes ?? [one] })),
      offBeat(at, at + 100),
      offBeat(150, 550),
    );
  return {
    protocol: raft,
    duration: constant(4550),
    until: constant(4300),
    workload: constant({ rate: "40/s", arrivals: "regular", timeout: "5s", retry: { after: "40ms", max: "10ms" } }),
    faults: fc.tuple(crash(1000), crash(3000)),
    alert: record({ for: pending, hasBlindRule }),
  };
}

const variants: { readonly [family: string]: { readonly [Key in keyof Case]?: fc.Arbitrary<Case[Key]> } } = {
  faults: {},
  failover: { protocol: raft, workload: record({ rate: rate(20, 40), operations, timeout: oneOf("300ms", "10s") }) },
  overload: {
    workload: record({ rate: rate(60, 100), timeout: oneOf("300ms", "10s"), retry: fc.boolean() }),
    more: record({ cpu: record({ perMessage: oneOf("15ms", "40ms"), inbox: oneOf(5, 1000) }) }),
  },
  limited: {
    protocol: constant("lww-register"),
    until: constant(2000),
    faults: constant([]),
    more: constant({
      cpu: { perMessage: "3ms", cores: 20 },
      disk: { sync: "0s", write: "2ms" },
      network: { bandwidth: "100kB/s" },
    }),
  },
  "one hot key": {
    protocol: constant("lww-register"),
    until: constant(1500),
    more: oneOf(lan, { network: { latency: "1ms", zones: { "eu-us": "150ms" } } }),
    workload: record({
      rate: rate(100, 200),
      target: oneOf("any", "nearest"),
      keys: constant({ count: 1 }),
      values: oneOf(undefined, { distinct: 40 }),
    }),
  },
  counters: {
    protocol: oneOf("crdt-g-counter", "crdt-pn-counter"),
    workload: record({ rate: rate(40, 80), keys: constant({ count: 2 }), timeout: oneOf("300ms", "10s") }),
  },
  sets: {
    protocol: oneOf("crdt-g-set", "crdt-2p-set", "crdt-or-set"),
    workload: record({ rate: rate(30, 60), keys: constant({ count: 2 }), values: oneOf(undefined, { distinct: 4 }) }),
  },
  "lost writes": {
    protocol: constant("lww-register"),
    until: constant(1500),
    faults: node.map((name) => [
      { at: 503, isolate: name },
      { at: 1703, crash: name },
    ]),
  },
  "undone writes": {
    protocol: constant("lww-register"),
    until: constant(2000),
    faults: node.map((name) => [{ at: 503, for: 900, pause: name }]),
  },
  "bad network": {
    workload: record({ rate: rate(30, 50), hedge: oneOf(undefined, { after: "20ms" }) }),
    more: constant({ network: { loss: "5%", duplicate: "5%", corrupt: "5%", bandwidth: "3KiB/s", queue: "200B" } }),
  },
  connections: {
    protocol: raft,
    faults: fc.tuple(timed(record({ crash: node }))),
    more: constant({ network: { latency: "20ms", fifo: true } }),
  },
  "bad disks": {
    protocol: raft,
    faults: fc.tuple(
      timed(constant({ diskFull: NODES[0] })),
      constant({ at: 1403, bitrot: NODES[1] }),
      constant({ at: 1303, for: 203, crash: NODES[1] }),
    ),
  },
  snapshots: {
    protocol: raft,
    faults: fc.tuple(timed(record({ crash: node }), offBeat(500, 700), offBeat(800, 1000))),
    more: constant({ ...lan, options: { snapshotEvery: 4, snapshotTrailing: 0 } }),
  },
  refusals: {
    protocol: constant("two-phase-commit"),
    faults: fc.tuple(timed(constant({ diskStall: NODES[1] })).map(forGood)),
  },
  upgrade: { protocol: constant("newer"), faults: fc.tuple(timed(node.map((nodes) => ({ upgrade: nodes, to: 2 })))) },
  twins: { protocol: constant("newer"), faults: fc.tuple(timed(record({ twin: node })).map(forGood)) },
  "alerted outages": blackouts(NODES, oneOf(0, 200), fc.boolean()),
  "missed outages": blackouts(NODES, constant(700), constant(false)),
  "ungraded outages": blackouts(NODES, constant(700), constant(true)),
  "single crashes": blackouts(undefined, constant(0), fc.boolean()),
  services: {
    protocol: constant("services"),
    faults: constant([]),
    more: constant({ services: { api: { run: "./failing-service.mjs" } } }),
  },
};

export const families = Object.entries(variants).map(
  ([family, variant]) =>
    [family, record({ family: constant(family), ...usual, ...variant }) as fc.Arbitrary<Case>] as const,
);
