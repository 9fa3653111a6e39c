// @module-tag extended
/** The impact of faults: recounts from histories and traces, and systems whose answer follows from their design. */
import { describe, expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { paintFor } from "../../sim/cli/output/terminal.ts";
import { formatReport } from "../../sim/cli/run/report.ts";
import { impactText } from "../../sim/explain/impact.ts";
import { defineProtocol, ms, seconds, type AnyProtocol } from "../../sim/protocol.ts";
import type { RunOptions } from "../../sim/run/run.ts";
import { run } from "../runs.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import { applyChange } from "../../sim/trace/change.ts";
import type { TraceSink } from "../../sim/trace/event.ts";
import { testedProtocols } from "../registry.ts";

/** The first node takes all requests, and sends its values to the others at every full second. */
const periodic = defineProtocol<{ values: Record<string, any> }, any, "push">({
  name: "periodic",
  model: "kv",
  boot: () => ({ values: {} }),
  onStart: (_, ctx) => void (ctx.self === "n1" && ctx.setTimer("push", seconds(1))),
  onTimer: {
    push({ values }, ctx) {
      for (const peer of ctx.peers) ctx.send(peer, { type: "Values", values });
      ctx.setTimer("push", seconds(1));
    },
  },
  onMessage: { Values: (state, { values }: any) => void (state.values = values) },
  onRequest: {
    write(state, request, ctx) {
      if (ctx.self !== "n1") return ctx.reply(request, { type: "redirect", to: "n1" });
      state.values = { ...state.values, [request.key]: request.value };
      ctx.reply(request, { type: "ok" });
    },
    read: ({ values }, request, ctx) => ctx.reply(request, { type: "ok", value: values[request.key] ?? null }),
  },
  replicated: ({ values }) => values,
});
const known: { readonly [name: string]: AnyProtocol } = {
  ...protocols,
  periodic,
  deaf: { ...periodic, onMessage: { Values() {} } },
  opaque: { ...periodic, replicated: ({ values }) => Object.keys(values).length },
};

function simulate(fields: object, options?: Partial<RunOptions>) {
  const text = JSON.stringify({ version: 1, duration: "4s", expect: { invariants: true }, ...fields });
  const scenario = parseScenario(text, { file: "-", protocols: (name) => known[name], protocolNames: [] });
  const { result, history } = run(scenario, options);
  const style = { paint: paintFor(false, {}, true), columns: 80, program: "splitbrain" };
  const report = (isVerbose = true): string =>
    formatReport({ scenario, result, moments: [], leftOut: {}, isVerbose } as never, style);
  const operations = history.flatMap((start, at) =>
    start.type === "invoke" ? [{ start, end: history.find((one, i) => i > at && one.process === start.process)! }] : [],
  );
  return { result, groups: result.impact?.groups ?? [], operations, report };
}

/** What the trace says that each node showed, after each change. */
function recorded(fields: object) {
  const states: { node: number; time: number; shown: any }[] = [];
  const latest: any[] = [];
  let time = 0;
  const sink: TraceSink = {
    event: (event) => void (time = event.time),
    annotation(one) {
      if (one.type !== "change") return;
      states.push({ node: one.node, time, shown: (latest[one.node] = applyChange(latest[one.node], one.change)) });
    },
  };
  return { ...simulate(fields, { sinks: [sink] }), states };
}

const [START, END] = [seconds(1), seconds(2)];
const isolated = {
  nodes: 3,
  workload: { rate: "80/s", until: "3s" },
  faults: [{ at: "1s", for: "1s", isolate: "n3" }],
};

describe.each([1, 2, 3])("a recount with seed %i", (seed) => {
  type Pair = ReturnType<typeof simulate>["operations"][number];
  const missed = (all: Pair[], key: string, value: unknown, beforeNs: number): Pair[] => {
    const writes = all.filter(({ end }) => end.f === "write" && end.type === "ok" && end.key === key);
    const sourceNs = writes.find(({ start }) => start.value === value)?.end.time ?? -1;
    return writes.filter(({ start, end }) => start.time > sourceNs && end.time < beforeNs);
  };
  function expectCaughtUp(reported: number | null | undefined, atNs: number): void {
    const afterNs = Math.max(0, atNs - END);
    expect(reported).toBeGreaterThanOrEqual(afterNs);
    expect(reported).toBeLessThanOrEqual(afterNs + Math.max(ms(1), 0.02 * afterNs));
  }

  test("of a register's operations, stale reads, lag and catch-up", () => {
    const { groups, operations, states, result } = recorded({ ...isolated, seed, protocol: "lww-register" });
    const periods = { before: [0, START], during: [START, END], after: [END, Infinity] } as const;
    expect(groups[0]!.operations.map(({ operation }) => operation)).toEqual(["read", "write"]);
    for (const row of groups[0]!.operations)
      for (const [phase, [from, until]] of Object.entries(periods)) {
        const own = operations.filter(({ end }) => end.f === row.operation && end.time >= from && end.time < until);
        const took = own.map(({ start, end }) => end.time - start.time).sort((a, b) => a - b);
        const stale = own.filter(({ start, end }) => missed(operations, end.key, end.value, start.time).length > 0);
        if (row.operation === "read" && phase === "during")
          expect(groups[0]!.staleClients).toHaveLength(new Set(stale.map(({ end }) => end.client)).size);
        expect(row[phase as "before"]).toMatchObject({
          operations: own.length,
          succeeded: own.filter(({ end }) => end.type === "ok").length,
          stale: row.operation === "read" ? stale.length : null,
          latency: { p50Ns: took[(took.length - 1) >> 1], maxNs: took.at(-1) },
        });
      }
    // Lag goes by timestamps, so it also counts the winner of two concurrent writes.
    const stamps = new Map(
      states.flatMap(({ shown }) => Object.values<any>(shown.registers).map(({ value, stamp }) => [value, stamp])),
    );
    const written = operations.filter(({ end }) => end.f === "write" && end.type === "ok" && end.time <= END);
    const lacked = ({ shown }: (typeof states)[number]): number =>
      written.filter(({ start }) => stamps.get(start.value) > (shown.registers[start.key!]?.stamp ?? -1)).length;
    const times = [0, 1, 2].map((node) => {
      const own = states.filter((one) => one.node === node);
      const atEnd = lacked(own.findLast(({ time }) => time <= END)!);
      const atNs = own.find((one) => lacked(one) === 0)!.time;
      expect([groups[0]!.catchUp![node]!.behind, result.impact!.lag!.replicas[node]!.behind[100]]).toEqual([
        atEnd,
        atEnd,
      ]);
      expectCaughtUp(groups[0]!.catchUp![node]!.afterNs, atNs);
      return atNs;
    });
    expect(Math.max(...times)).toBeGreaterThan(END);
    expectCaughtUp(result.metrics["catchUp.timeNs"], Math.max(...times));
  });

  test("of Raft's catch-up, from commit indexes in place of values", () => {
    const { groups, states } = recorded({ ...isolated, seed, protocol: "raft" });
    const committed = Math.max(...states.filter(({ time }) => time < END - ms(5)).map((one) => one.shown.commitIndex));
    const { time } = states.find(({ node, shown }) => node === 2 && shown.commitIndex >= committed)!;
    expectCaughtUp(groups[0]!.catchUp![2]!.afterNs, time);
  });

  test("of a CRDT's catch-up, from values in place of version vectors", () => {
    const { groups, states, operations } = recorded({ ...isolated, seed, protocol: "crdt-g-set" });
    const adds = operations.map(({ end }) => end).filter(({ f, time }) => f === "add" && time < END);
    const hasAll = (shown: any): boolean => adds.every(({ key, value }) => shown.values[key]?.includes(value));
    expectCaughtUp(
      groups[0]!.catchUp![2]!.afterNs,
      states.find(({ node, shown }) => node === 2 && hasAll(shown))!.time,
    );
  });
});

test("a restarted Kafka broker has caught up when its high watermarks have", () => {
  const faults = [{ at: "1s", for: "14s", crash: "broker-1" }];
  const { groups, states } = recorded({
    version: 1,
    protocol: "kafka",
    duration: "17s",
    workload: { rate: "5/s" },
    faults,
  });
  const marks = states.filter(({ time }) => time < seconds(15)).map(({ shown }) => shown.highWatermarks ?? {});
  const hasAll = (own: any): boolean =>
    marks.every((one) => Object.keys(one).every((name) => own?.[name] >= one[name]));
  const broker = Math.min(...states.filter(({ shown }) => shown.role === "broker").map(({ node }) => node));
  const { time } = states.find(({ node, shown }) => node === broker && hasAll(shown.highWatermarks))!;
  expect(time).toBeGreaterThan(seconds(15));
  expect(groups[0]!.catchUp![0]!.afterNs! / (time - seconds(15))).toBeCloseTo(1, 1);
});

describe("a custom protocol", () => {
  const fields = {
    nodes: 3,
    network: { latency: "10ms" },
    workload: { timeout: "30s" },
    faults: [{ at: "500ms", for: "1800ms", isolate: "n3" }],
    expect: { "catchUp.time": "< 1s" },
  };

  test("catches up with its next push, also in a lean run that expects it", () => {
    for (const options of [{}, { purpose: "search" } as const]) {
      const { result } = simulate({ ...fields, protocol: "periodic" }, options);
      expect(result.verdict).toBe("pass");
      expect(result.metrics["catchUp.timeNs"]).toBeGreaterThanOrEqual(ms(710));
      expect(result.metrics["catchUp.timeNs"]).toBeLessThanOrEqual(1.02 * ms(710));
    }
  });

  test("fails if it never replicates, and is unknown if its state does not show the writes", () => {
    const [deaf, opaque] = ["deaf", "opaque"].map((protocol) => simulate({ ...fields, protocol }));
    expect([deaf!.result.verdict, deaf!.result.atLeast?.["catchUp.timeNs"]]).toEqual(["fail", ms(1700)]);
    expect(deaf!.report()).toContain("n2 and n3 had not caught up");
    expect(opaque!.result.verdict).toBe("unknown");
    expect(opaque!.report()).toContain("catch-up is not measured");
  });
});

test.each(["500ms", "30s"])("without a quorum only the last second succeeds, with a timeout of %s", (timeout) => {
  const faults = [{ at: "1s", for: "2s", crash: ["n1", "n2", "n3"] }];
  const { groups, operations } = simulate({
    version: 1,
    protocol: "raft",
    nodes: 3,
    workload: { rate: "20/s", timeout },
    faults,
  });
  const invoked = operations.filter(({ start }) => start.f === "write" && start.time > START && start.time < ms(2900));
  const { before, during } = groups[0]!.operations.find(({ operation }) => operation === "write")!;
  expect(during.operations).toBeGreaterThanOrEqual(invoked.length);
  const released = operations.filter(
    ({ start, end }) => start.f === "write" && end.type === "ok" && start.time >= seconds(2) && start.time < seconds(3),
  );
  expect([during.succeeded, before.succeeded]).toEqual([released.length, before.operations]);
  // No leader is elected in less than 150 ms, so the operations that waited for the first one are left out.
  expect(before.latency!.maxNs).toBeLessThan(ms(100));
});

describe("the line about clients", () => {
  test("counts the sends that wait for a paused broker, although the failover took longer", () => {
    const faults = [{ at: "2s", for: "14s", pause: "broker-1" }];
    const { operations, report } = simulate({
      version: 1,
      protocol: "kafka",
      duration: "18s",
      workload: { rate: "10/s" },
      faults,
    });
    const waited = operations.filter(
      ({ start, end }) => start.f === "send" && start.time < seconds(15) && end.time >= seconds(16),
    );
    expect(report().replace(/\s+/g, " ")).toContain(`; ${waited.length} operations succeeded only after the fault`);
    expect(report(false)).not.toContain("Protocol metrics");
  });

  test("names stale reads if there was no outage", () => {
    expect(simulate({ ...isolated, protocol: "lww-register" }).report()).toContain("no outage, but stale reads");
  });

  test("marks an outage that began outside the fault", () => {
    const { result, groups } = simulate({
      version: 1,
      protocol: "periodic",
      faults: [{ at: "1s", for: "1s", pause: "all" }],
    });
    const textOf = (fromNs: number): string =>
      impactText(
        { ...groups[0]!, outages: [{ ...groups[0]!.outages[0]!, fromNs, untilNs: fromNs + seconds(1) }] },
        result,
      ).notes[0]![1];
    expect(textOf(seconds(3))).toMatch(/^no outage during the fault; from 3s \(1s after the fault ended\), /);
    expect(textOf(ms(500))).toMatch(/^from 500ms \(before the fault began\), /);
    expect(textOf(START)).toMatch(/^from 1s, /);
  });
});

test("a paused replica that catches up in the instant in which it resumes was still behind", () => {
  const { report } = simulate({ ...isolated, protocol: "raft", faults: [{ at: "1s", for: "1s", pause: "follower" }] });
  expect(report().replace(/\s+/g, " ")).toMatch(/caught up [^;]*; n\d was \d\d writes behind at 2s/);
});

test("an outage that begins with an operation in flight belongs only to the fault that hits it", () => {
  const script = ["100ms", "1990ms", "3200ms"].map((at) => ({ at, client: "c1", write: "k", to: "n1" }));
  const faults = [
    { at: "500ms", for: "500ms", crash: "n2" },
    { at: "2s", for: "1s", pause: "n1" },
  ];
  const workload = { script, retry: false, timeout: "5s", network: { latency: "20ms" } };
  const { groups } = simulate({ version: 1, protocol: "periodic", nodes: 2, workload, faults });
  expect(groups.map(({ outages }) => outages.map(({ fromNs }) => fromNs))).toEqual([[], [ms(1990)]]);
});

test("the minority's client is separated from the majority's", () => {
  const faults = [
    {
      at: "1s",
      partition: [
        ["n1", "c1"],
        ["n2", "n3", "c2"],
      ],
    },
  ];
  const [group] = simulate({
    version: 1,
    protocol: "abd",
    nodes: 3,
    workload: { clients: 2, rate: "40/s" },
    faults,
  }).groups;
  const shares = group!.sides!.map(({ clients, operations: [read] }) => [clients, read!.during.succeeded > 0]);
  expect(shares).toEqual([
    [["c1"], false],
    [["c2"], true],
  ]);
});

test("overlapping and repeated faults are grouped, and --verbose shows every group", () => {
  const pause = (at: number, node: string) => ({ at: `${at}ms`, for: "300ms", pause: node });
  const others = [3, 4, 5, 6, 7, 8].map((at) => pause(at * 1000, `n${1 + (at % 3)}`));
  const worst = { at: "9s", for: "2s", crash: ["n1", "n2"] };
  const faults = [pause(500, "n1"), pause(600, "n2"), pause(1500, "n3"), pause(2000, "n3"), ...others, worst];
  const { groups, report } = simulate({ version: 1, protocol: "abd", nodes: 3, duration: "12s", faults });
  expect(groups.map((one) => one.faults.length)).toEqual([2, 2, 1, 1, 1, 1, 1, 1, 1]);
  expect(report(false)).not.toContain("Fault impact");
  expect(report(true).match(/^ {4}replicas /gm)).toHaveLength(9);
});

test("a follower's crash harms none of Raft's operations, and a hunt does not measure that", () => {
  const fields = { version: 1, protocol: "raft", nodes: 5, faults: [{ at: "2s", for: "1s", crash: "follower" }] };
  expect(simulate(fields).report()).toMatch(/clients +(\d+) of \1 operations succeeded, the slowest in [\d.]+ms/);
  expect(simulate(fields, { purpose: "measurement" }).result.impact).toBeUndefined();
});

test("a warm-up is suggested only if it makes the limit hold", () => {
  const fields = {
    version: 1,
    protocol: "raft",
    options: { electionTimeout: "1s..2s" },
    expect: { "latency.max": "< 100ms" },
  };
  expect(simulate(fields).report()).toMatch(/`workload\.warmup`\s+to\s+2s/);
  expect(simulate({ ...fields, workload: { warmup: "2s" } }).result.verdict).toBe("pass");
  expect(simulate({ ...fields, expect: { "latency.max": "< 1ms" } }).report()).not.toContain("warmup");
});

/** They have no replicated data, or do not declare it. */
const UNMEASURED = ["abd", "dns-plans", "two-phase-commit", "gossip-swim", "outbox-saga", "work-queue", "workflow"];

test.each(testedProtocols)("the replicas of %s catch up after a pause, or are not measured", (protocol) => {
  const faults = [{ at: "1500ms", for: "200ms", pause: "all" }];
  const { result } = simulate({ version: 1, protocol, faults, workload: { rate: "15/s", until: "2s" } });
  if (UNMEASURED.includes(protocol)) expect(result.impact!.lag).toBeUndefined();
  else expect(result.metrics["catchUp.timeNs"]).toBeTypeOf("number");
});

test("a crash that `restart` ends has the impact of one with `for`, and each repeat counts for catching up", () => {
  const resultWith = (faults: string) =>
    run(
      parseScenario(`{ version: 1, protocol: raft, duration: 8s, workload: { rate: 50/s }, faults: [${faults}] }`, {
        file: "-",
        protocols: (name) => protocols[name],
        protocolNames: [],
      }),
    ).result;
  const long = "{ at: 1s, for: 3s, crash: n3 }";
  const written = resultWith(long);
  const restarted = resultWith("{ at: 1s, crash: n3 }, { at: 4s, restart: n3 }");
  expect(restarted.impact!.groups).toEqual(written.impact!.groups);
  const repeated = resultWith(`${long}, { at: 6s, for: 1ms, crash: n3 }`);
  expect(repeated.metrics["catchUp.timeNs"]).toBeGreaterThanOrEqual(written.metrics["catchUp.timeNs"]!);
});

test("an outage that continues under a later fault has its figures there, and not under the earlier fault", () => {
  const { result } = simulate({
    version: 1,
    protocol: "periodic",
    duration: "12s",
    workload: { rate: "20/s", operations: { read: 1 }, retry: false },
    faults: [
      { at: "2s", crash: "n3" },
      { at: "6s", crash: ["n1", "n2"] },
    ],
  });
  const [earlier, later] = result.impact!.groups.map((group) => impactText(group, result).notes[0]![1]);
  expect(earlier).toContain("continued under the next fault, at 6s");
  expect(earlier).not.toContain("no operation");
  expect(later).toContain("no operation");
});
