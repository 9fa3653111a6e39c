import { expect, test } from "vitest";
import { defineProtocol, ms, run, seconds, type Value } from "../../sim/library.ts";
import { slow } from "../cases.ts";

/** A register on n1 that sends its value to the others at every whole second. */
const periodic = defineProtocol<{ value: Value }, { type: "Copy"; value: Value }, "push">({
  name: "periodic",
  model: "register",
  boot: () => ({ value: null }),
  replicated: ({ value }) => ({ k1: value }),
  onStart(_state, ctx) {
    if (ctx.self === "n1") ctx.setTimer("push", seconds(1));
  },
  onTimer: {
    push({ value }, ctx) {
      for (const peer of ctx.peers) ctx.send(peer, { type: "Copy", value });
      ctx.setTimer("push", seconds(1));
    },
  },
  onMessage: { Copy: (state, { value }) => void (state.value = value) },
  onRequest: {
    read: ({ value }, request, ctx) => ctx.reply(request, { type: "ok", value }),
    write(state, request, ctx) {
      if (ctx.self !== "n1") return ctx.reply(request, { type: "redirect", to: "n1" });
      state.value = request.value;
      ctx.reply(request, { type: "ok" });
    },
  },
});

const write = { at: "1200ms", client: "c1", write: "k1", to: "n1" };

function converging(more: object, within = "100ms", protocol = periodic) {
  const { expectations, metrics, history } = run({
    version: 1,
    protocol,
    nodes: 2,
    duration: "10s",
    network: { latency: "1ms" },
    expect: { converged: { within } },
    ...more,
  });
  return { ...expectations.find(({ name }) => name === "converged"), tookNs: metrics["convergence.timeNs"], history };
}

test("with a script it counts from the last write, and later reads do not move that", () => {
  const workload = { script: [write, { at: "8s", client: "c1", read: "k1" }] };
  // The write is acknowledged at 1.202s and reaches n2 at 2.001s.
  expect(converging({ workload })).toMatchObject({ verdict: "fail", tookNs: ms(799) });
  expect(converging({ workload }, "799ms").verdict).toBe("pass");
});

test("a workload that falls idle counts from its last write, not from its end", () => {
  const workload = { clients: 1, rate: "0.2/s", operations: { write: 1 } };
  const { tookNs, history } = converging({ workload, duration: "60s" });
  const acknowledgedNs = history.at(-1)?.time ?? 0;
  expect(acknowledgedNs).toBeLessThan(seconds(58));
  expect(tookNs).toBe(Math.ceil(acknowledgedNs / seconds(1)) * seconds(1) + ms(1) - acknowledgedNs);
});

test("without clients it counts from the end of the last fault", () => {
  const differing = { ...periodic, boot: (ctx: { self: string }) => ({ value: ctx.self }) };
  const scenario = { workload: { clients: 0 }, faults: [{ at: "500ms", for: "3s", isolate: "n2" }] };
  expect(converging(scenario, "100ms", differing)).toMatchObject({ verdict: "fail", tookNs: ms(501) });
  expect(converging({ workload: { clients: 0 } }, "100ms", differing)).toMatchObject({
    verdict: "fail",
    tookNs: ms(1001),
  });
});

test("a permanent fault counts from its start", () => {
  const faults = [{ at: "1500ms", slow: { nodes: "n2", by: "10ms" } }];
  expect(converging({ workload: { script: [write] }, faults }).tookNs).toBe(ms(511));
});

test("replicas that stay apart have differed since the write reached the first of them", () => {
  const { detail } = converging({ workload: { script: [write] }, faults: [{ at: "1100ms", isolate: "n2" }] });
  expect(detail).toBe(
    "The replicas still differed at the end (10s), and had differed since 1.201s: k1 is 1 on n1, and null on n2.",
  );
});

test("a difference that predates the comparison is not given a false start", slow, () => {
  // With 100 writes a second, the replicas are compared from 200ms before the workload ends.
  const workload = { rate: "100/s", operations: { write: 1 }, until: "9s" };
  const { detail } = converging({ workload, network: { loss: "100%" } });
  expect(detail).toContain("had differed since 8.800s or earlier");
});

test("a write that is acknowledged after the workload's end counts from its acknowledgement", () => {
  // The write takes 100ms each way, so it is acknowledged at 1.4s. It reaches n2 at 2.001s.
  const workload = { script: [write], until: "1210ms", network: { latency: "100ms" } };
  expect(converging({ workload }, "601ms")).toMatchObject({ verdict: "pass", tookNs: ms(601) });
  expect(converging({ workload }, "600ms").verdict).toBe("fail");
});

test("the verdict is unknown if an event-triggered fault ends too late for the run to reach the deadline", () => {
  const announcing = {
    ...periodic,
    events: { started: "A node starts." },
    onStart: (...[state, ctx]: Parameters<NonNullable<typeof periodic.onStart>>) => {
      ctx.emit("started");
      periodic.onStart?.(state, ctx);
    },
  };
  const verdictAfter = (lasts: string, more = {}) => {
    const faults = [{ when: "started", for: lasts, isolate: "n2" }];
    return converging({ workload: { script: [write] }, faults, ...more }, "2s", announcing).verdict;
  };
  expect([verdictAfter("7500ms"), verdictAfter("9500ms")]).toEqual(["pass", "unknown"]);
  expect(verdictAfter("7500ms", { network: { loss: "100%" } })).toBe("fail");
});
