/** A check that had nothing to look at must not pass. */
import { describe, expect, test } from "vitest";
import {
  defineClient,
  defineProtocol,
  defineSystem,
  ms,
  protocols,
  run,
  type AnyProtocol,
  type RunValue,
} from "../../sim/library.ts";
import { slow } from "../cases.ts";

const verdictOn = ({ expectations }: RunValue, name: string) => expectations.find((one) => one.name === name);

describe("progress of each kind of operation", () => {
  /** Always serves reads, but ignores or rejects writes between two times. */
  const register = (fromMs: number, untilMs: number, isRejected = false): AnyProtocol =>
    defineProtocol<object, never>({
      name: "register",
      boot: () => ({}),
      onMessage: {},
      onRequest: {
        read: (_state, request, ctx) => ctx.reply(request, { type: "ok", value: null }),
        write(_state, request, ctx) {
          if (ctx.now < ms(fromMs) || ctx.now >= ms(untilMs)) ctx.reply(request, { type: "ok" });
          else if (isRejected) ctx.reply(request, { type: "fail", error: "read-only" });
        },
      },
    });
  const progress = (protocol: AnyProtocol, duration = "5s", within = "1s") =>
    verdictOn(
      run({
        version: 1,
        protocol,
        nodes: 1,
        duration,
        workload: { timeout: "300ms" },
        faults: [{ at: "500ms", for: "500ms", pause: "n1" }],
        expect: { progress: { within } },
      }),
      "progress",
    );

  test("writes that never complete fail it, although every client completes reads", () => {
    expect(progress(register(0, 9000))).toMatchObject({
      verdict: "fail",
      detail: expect.stringMatching(
        /`write` operations stalled: none completed between 1\.\d+s and the end of the run \(5s\)/,
      ),
    });
  });

  test("so do writes that stop for good at the fault, even if the run ends at the deadline", () => {
    expect([false, true].map((isRejected) => progress(register(500, 9000, isRejected), "2s")?.verdict)).toEqual([
      "fail",
      "fail",
    ]);
  });

  test("a pass says so if writes recovered long after reads", () => {
    expect(progress(register(500, 4000, true), "8s", "5s")).toMatchObject({
      verdict: "pass",
      detail: expect.stringMatching(/, but no new `write` completed until 4\.\d+s/),
    });
    expect(progress(register(500, 1000, true), "8s", "5s")?.detail).not.toContain("but");
  });

  test("writes must recover within the limit", () => {
    expect([1500, 3000].map((untilMs) => progress(register(500, untilMs))?.verdict)).toEqual(["pass", "fail"]);
  });
});

describe("client programs", () => {
  const pinging = defineProtocol<object, { type: "Ping" } | { type: "Pong" }>({
    name: "pinging",
    boot: () => ({}),
    onRequest: {},
    onMessage: { Ping: (_state, _message, from, ctx) => ctx.send(from, { type: "Pong" }), Pong() {} },
    client: defineClient<object, { type: "Ping" } | { type: "Pong" }>({
      boot: () => ({}),
      onMessage: { Ping() {}, Pong() {} },
      onOperation: {
        read(_state, operation, ctx) {
          ctx.send("n1", { type: "Ping" });
          ctx.complete(operation, { type: "ok", value: null });
        },
      },
    }),
  });

  test("their messages count: three pings and three pongs", () => {
    const script = [100, 200, 300].map((at) => ({ at: `${at}ms`, client: "c1", read: "k1" }));
    const { metrics } = run({ version: 1, protocol: pinging, nodes: 1, duration: "1s", workload: { script } });
    expect(metrics).toMatchObject({
      "messages.sent": 6,
      "messages.delivered": 6,
      "messages.perOperation": 2,
      "operations.retries": null,
    });
  });

  const targets = (protocol: AnyProtocol | string, random: object): { kinds: Set<string>; nodes: Set<string> } => {
    const faults = Array.from(
      { length: 30 },
      (_, seed) =>
        run({
          version: 1,
          protocol,
          seed,
          nodes: 2,
          duration: "3s",
          workload: { clients: 2, rate: "2/s" },
          faults: [{ random }],
          expect: {},
        }).faults,
    ).flat();
    const onProcesses = faults.filter(
      ({ fault, did }) => did && /^(crash|restart|pause|skew|disk|isolate)/.test(fault),
    );
    return {
      kinds: new Set(onProcesses.map(({ fault }) => fault)),
      nodes: new Set(onProcesses.flatMap(({ nodes }) => nodes)),
    };
  };

  test("random faults can target them, and then spare the nodes", () => {
    expect(targets(pinging, { nodes: ["c1", "c2"], atMost: 1 })).toEqual({
      kinds: new Set(["crash", "restart", "pause", "skew", "isolate"]),
      nodes: new Set(["c1", "c2"]),
    });
  });

  test("disk faults go to the nodes among the targets, and ordinary clients get network faults only", slow, () => {
    expect(targets(pinging, { nodes: ["c1", "n2"], kinds: ["diskStall"] }).nodes).toEqual(new Set(["n2"]));
    expect(targets("lww-register", { nodes: "c1" }).kinds).toEqual(new Set(["isolate"]));
    expect(() => targets(pinging, { nodes: "c1", kinds: ["diskStall"] })).toThrow(
      "needs a node to target, but `nodes` names only clients",
    );
  });
});

describe("parts", () => {
  const shards = defineSystem<object>({
    name: "shards",
    parts: { a: protocols["raft"]!, b: protocols["raft"]! },
    roles: { left: { atLeast: 3, parts: ["a"] }, right: { atLeast: 3, parts: ["b"] } },
    boot: () => ({}),
    onMessage: {},
    onRequest: {},
  });
  const running = (fault: object): RunValue =>
    run({
      version: 1,
      protocol: shards,
      roles: { left: 3, right: 3 },
      duration: "3s",
      faults: [{ at: "1s", ...fault }],
    });

  test("each part elects a leader, and one of them a second one, which detects the fault", () => {
    const { metrics, faults } = running({ crash: "leader(a)" });
    expect(metrics["leader.changes"]).toBe(3);
    expect(metrics["elections.started"]).toBeGreaterThanOrEqual(3);
    // An election timeout is at most 300ms.
    expect(faults[0]?.detectionNs).toBeLessThan(ms(310));
    expect(metrics["election.timeNs"]).toBeGreaterThan(faults[0]?.detectionNs ?? Infinity);
  });

  test("a run whose faults all miss has a warning", () => {
    expect(running({ crash: "leader" }).warnings).toEqual([
      "no fault affected any node, so this run tested only the fault-free case; the leader of a part is selected with `leader(a)`",
    ]);
  });
});

test("staleness is not measured if no read returns a written value", () => {
  const wrapping = defineProtocol<object, never>({
    name: "wrapping",
    boot: () => ({}),
    onMessage: {},
    onRequest: {
      read: (_state, request, ctx) => ctx.reply(request, { type: "ok", value: [1] }),
      write: (_state, request, ctx) => ctx.reply(request, { type: "ok" }),
    },
  });
  expect(
    verdictOn(
      run({ version: 1, protocol: wrapping, nodes: 1, duration: "1s", expect: { "staleness.share": "== 0%" } }),
      "staleness.share",
    )?.verdict,
  ).toBe("unknown");
});
