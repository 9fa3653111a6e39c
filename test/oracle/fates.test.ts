// @module-tag extended
/** The fates of single operations, and the conclusions from them, in runs whose answer follows from their design. */
import { describe, expect, test } from "vitest";
import { reservationOf } from "../../sim/explain/remarks/words.ts";
import { ms, seconds } from "../../sim/protocol.ts";
import { observe } from "./observe.ts";

const partition = [{ at: "1s", for: "2s", partition: ["n1", "n2"] }];
const scripted = (protocol: string, ...script: object[]) =>
  observe({ protocol, nodes: 2, duration: "8s", workload: { clients: 2, script }, faults: partition });

test("a stale read names the write that it missed, and a discarded write its winner", () => {
  const { fates, result } = scripted(
    "lww-register",
    { at: "1200ms", client: "c1", write: "k", value: 1, to: "n1" },
    { at: "1500ms", client: "c2", read: "k", to: "n2" },
    { at: "1800ms", client: "c2", write: "k", value: 2, to: "n2" },
  );
  const [first, read, second] = fates;
  expect(first).toMatchObject({ fate: "served", answeredBy: "n1", discarded: { winner: second!.id } });
  expect(read).toMatchObject({ attempts: [{ node: "n2" }], answeredBy: "n2" });
  expect(read!.stale).toEqual({ versions: 1, ageNs: ms(1500) - first!.endNs, missed: first!.id });
  expect([second!.discarded, result.impact!.groups[0]!.effect]).toEqual([undefined, "some"]);
});

test("an add that wins is not stale, but an element that a remove had seen is", () => {
  const staleReads = (addedAt: string, remover: string, readAt: string): number =>
    scripted(
      "crdt-or-set",
      { at: addedAt, client: "c1", add: "s", value: "x", to: "n1" },
      { at: "1400ms", client: "c2", remove: "s", value: "x", to: remover },
      { at: readAt, client: "c1", read: "s", to: "n2" },
    ).fates.filter(({ stale }) => stale).length;
  expect(staleReads("1200ms", "n2", "6s")).toBe(0);
  expect(staleReads("100ms", "n1", "2s")).toBe(1);
});

test("an element's staleness counts from the remove that saw it, not from an earlier one that lost to its add", () => {
  const { fates } = scripted(
    "crdt-or-set",
    { at: "1200ms", client: "c1", add: "s", value: "x", to: "n1" },
    { at: "1400ms", client: "c2", remove: "s", value: "x", to: "n2" },
    { at: "6050ms", client: "c1", remove: "s", value: "x", to: "n1" },
    { at: "6070ms", client: "c2", read: "s", to: "n2" },
  );
  const [, , remove, read] = fates;
  expect(read!.stale).toEqual({ versions: 1, ageNs: ms(6070) - remove!.endNs, missed: remove!.id });
});

describe("a leader that stays isolated", () => {
  const systems = [
    ["redis-sentinel", { "down-after-milliseconds": 2000 }, "primary"],
    ["mongodb", { w: 1, electionTimeoutMillis: 2000 }, "primary"],
    ["kafka", { acks: 1, partitions: 1 }, "leader(orders-0)"],
  ] as const;

  test.each(systems)("loses the writes that it acknowledges alone: %s", (protocol, options, isolate) => {
    const faults = [{ at: "3s", isolate }];
    const fields = { duration: "20s", workload: { rate: "5/s" }, expect: { "writes.lost": "== 0" } };
    const { result, fates } = observe({ protocol, options, faults, ...fields });
    const [old] = result.faults[0]!.nodes;
    const isStranded = ({ name, answeredBy, sentNs, error }: (typeof fates)[number]): boolean =>
      name !== "read" && answeredBy === old && sentNs > seconds(3) && error === undefined;
    const stranded = fates.filter(isStranded).filter(({ endNs }) => endNs < seconds(20));
    expect(stranded.length).toBeGreaterThan(0);
    expect(fates.filter(({ isLost }) => isLost)).toEqual(expect.arrayContaining(stranded));
    expect(result.verdict).toBe("fail");
  });
});

test.each(["crdt-pn-counter", "crdt-g-set", "abd"])(
  "%s loses no write, although the scenario has no final reads",
  (protocol) => {
    const fields = { nodes: 3, duration: "4s", workload: { rate: "20/s" }, expect: { "writes.lost": "== 0" } };
    const { result } = observe({ protocol, ...fields, faults: [{ at: "1s", for: "1s", isolate: "n1" }] });
    expect([result.metrics["writes.lost"], result.verdict]).toEqual([0, "pass"]);
  },
);

describe("final reads", () => {
  const cassandra = (workload: object, duration: string) =>
    observe({
      protocol: "cassandra",
      options: { consistency: "ONE", hinted_handoff_enabled: false },
      nodes: 5,
      duration,
      workload: { rate: "20/s", keys: 1_000_000, until: "4s", ...workload },
      faults: [{ at: "1s", for: "2s", crash: "n2" }],
      expect: { eventual: true },
    }).result;

  test("find a replica that lacks writes among a million keys", () => {
    expect(cassandra({ final: { after: "1s" } }, "7s").verdict).toBe("fail");
    expect(cassandra({}, "7s").verdict).toBe("fail");
  });

  test("are added for the keys that the run's own did not reach", () => {
    const workload = { rate: "10/s", keys: 1000, until: "2s", final: { after: "990ms" } };
    const fields = { protocol: "lww-register", nodes: 2, duration: "3s", workload, expect: { eventual: true } };
    expect(observe(fields).result.verdict).toBe("pass");
    const lasting = observe({ ...fields, faults: [{ at: "1500ms", isolate: "n1" }] }).result;
    expect(lasting.verdict).toBe("fail");
  });
});

test("without a majority on any side, the outage says so", () => {
  const faults = [
    { at: "1s", for: "3s", partition: [["n1", "n2"], "rest"] },
    { at: "1s", for: "3s", crash: "n3" },
  ];
  const { result } = observe({ protocol: "raft", nodes: 5, duration: "6s", workload: { rate: "10/s" }, faults });
  expect(result.outages).toMatchObject([
    { scope: "all", reason: { text: expect.stringContaining("majority (3 of 5 nodes)") } },
  ]);
});

test("a partial outage names its partitions, and qualifies a limit that passed", () => {
  const { result } = observe({
    protocol: "kafka",
    options: { partitions: 3, acks: 1 },
    duration: "16s",
    workload: { rate: "30/s", keys: 3 },
    faults: [{ at: "2s", for: "8s", pause: "leader(orders-0)" }],
    expect: { "unavailable.writes": "< 2s" },
  });
  expect(result.verdict).toBe("pass");
  expect(result.outages).toMatchObject([{ scope: "some", place: { type: "partition", names: ["orders-0"] } }]);
  expect(reservationOf(result.remarks)).toContain("unavailable.writes leaves out a partial outage");
});

test("a failover that delays one request counts with that wait", () => {
  const workload = { rate: "4/s", arrivals: "regular", clients: 1 };
  const faults = [{ at: "2990ms", crash: "leader" }];
  const { result, calls } = observe({ protocol: "raft", nodes: 3, duration: "6s", workload, faults });
  const later = calls.filter(({ startNs }) => startNs > ms(2990));
  const waitNs = Math.min(...later.map(({ endNs }) => endNs)) - Math.min(...later.map(({ startNs }) => startNs));
  expect(result.outages).toEqual([]);
  expect(result.metrics).toMatchObject({ "unavailable.totalNs": waitNs, "faults.unavailable.maxNs": waitNs });
});

test("overlapping crashes end with the last one", () => {
  const faults = [
    { at: "1s", for: "1s", crash: "n1" },
    { at: "1500ms", for: "2s", crash: "n1" },
  ];
  const { result } = observe({ protocol: "raft", nodes: 3, duration: "5s", workload: { rate: "10/s" }, faults });
  expect(result.impact!.groups).toMatchObject([{ faults: [0, 1], untilNs: ms(3500) }]);
});

test("under a lasting fault, a guarantee is checked on the replicas that still reach each other", () => {
  const under = (fault: object) =>
    observe({ protocol: "lww-register", nodes: 3, duration: "6s", workload: { rate: "10/s" }, faults: [fault] }).result;
  const { expectations, verdict } = under({ at: "1s", crash: "n1" });
  expect(verdict).toBe("pass");
  expect(expectations.find(({ name }) => name === "converged")!.detail).toContain("left out: n1 (down)");
  const isolated = under({ at: "1s", isolate: "n1" });
  expect(isolated.expectations.find(({ name }) => name === "converged")!.detail).toContain("left out: n1");
  expect(isolated.unchecked!.map(({ name }) => name)).toContain("converged");
});

test("Kafka's producer waits for its request timeout only if a lost request is not retransmitted", () => {
  const longestWait = (network: object) =>
    observe({ protocol: "kafka", duration: "40s", workload: { rate: "3/s", until: "8s", network } }).result.metrics[
      "latency.maxNs"
    ];
  expect(longestWait({ loss: "10%", transport: "datagram" })).toBeGreaterThanOrEqual(seconds(30));
  expect(longestWait({ loss: "10%", fifo: true })).toBeLessThan(seconds(10));
  expect(longestWait({ loss: "10%" })).toBeLessThan(seconds(10));
});

test("a counter's retries that were applied twice are neither lost writes nor stale reads", () => {
  // A node applies each decrement, but its disk delays the reply until the client has retried.
  const script = [
    { at: "100ms", client: "c1", increment: "k", value: 1 },
    { at: "1200ms", client: "c1", decrement: "k", value: 1 },
    { at: "1200ms", client: "c2", decrement: "k", value: 1 },
    { at: "5s", client: "c1", read: "k" },
  ];
  const faults = [{ at: "1s", for: "1s", diskSlow: { nodes: "all", by: "300ms" } }];
  const fields = { protocol: "crdt-pn-counter", nodes: 2, duration: "8s", faults };
  const { result, calls } = observe({ ...fields, workload: { clients: 2, script, retry: { after: "200ms" } } });
  expect(calls.at(-1)!.value).toBeLessThan(-1);
  expect(result.metrics).toMatchObject({ "writes.lost": null, "staleness.share": 0 });
});

test.each(["2s", undefined])("requests that a fault blocks do not count against a later one (for: %s)", (length) => {
  // Without retries, requests to the crashed node time out after 6 s, during a fault that harms nothing.
  const { result, calls } = observe({
    protocol: "lww-register",
    nodes: 3,
    duration: "12s",
    workload: { rate: "10/s", until: "3s", timeout: "6s", retry: false },
    faults: [
      { at: "1s", for: length, crash: "n1" },
      { at: "6s", for: "4s", slow: { nodes: "n2", by: "1ms" } },
    ],
  });
  const timedOut = calls.filter(({ isCompleted }) => !isCompleted).length;
  const failures = result.impact!.groups.map(({ operations }) =>
    operations.reduce((sum, { during }) => sum + during.operations - during.succeeded, 0),
  );
  expect(timedOut).toBeGreaterThan(3);
  expect(failures).toEqual([timedOut, 0]);
});

test("the replay counts timeouts and other unknown outcomes as the history does", () => {
  const faults = [
    { at: "2s", for: "6s", crash: "n3" },
    { at: "4s", for: "2500ms", diskStall: "n2" },
  ];
  const { figure, fates } = observe({
    version: 2,
    protocol: "quorum-store",
    nodes: 3,
    duration: "10s",
    workload: { rate: "20/s" },
    faults,
  });
  const errors = fates.filter(({ fate }) => fate === "timedOut").map(({ error }) => error);
  const timedOut = errors.filter((error) => error === "timeout").length;
  expect(Math.min(timedOut, errors.length - timedOut)).toBeGreaterThan(0);
  expect(figure.counts).toMatchObject({ timedOut, unknown: errors.length - timedOut });
});
