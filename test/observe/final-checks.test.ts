/** A run that ends too early for `converged` or `onEnd` continues quietly, and its verdict includes them. */
import { describe, expect, test } from "vitest";
import { ms, seconds } from "../../sim/kernel/time.ts";
import { defineProtocol, withAll, type AnyProtocol } from "../../sim/protocol.ts";
import { slow } from "../cases.ts";
import { run } from "../runs.ts";
import { loadFor } from "../../sim/scenario/load.ts";

/** It queues each write, and empties the queue `drainsAfterNs` after the last. `tickNs` only creates events. */
function queue(drainsAfterNs: number, tickNs = seconds(1)): AnyProtocol {
  return defineProtocol({
    name: "queue",
    model: "kv",
    boot: () => ({ queued: 0 }),
    onStart: (_, ctx) => ctx.setTimer("tick", tickNs),
    onMessage: {},
    onRequest: {
      write(state, request, ctx) {
        state.queued += 1;
        ctx.setTimer("drain", drainsAfterNs);
        ctx.reply(request, { type: "ok" });
      },
    },
    onTimer: {
      tick: (_, ctx) => ctx.setTimer("tick", tickNs),
      drain(state) {
        state.queued = 0;
      },
    },
    replicated: (state) => state.queued,
    promises: { converged: true },
    invariants: [
      {
        name: "drained",
        summary: "In the end no write is queued.",
        onEnd(_: unknown, view: any) {
          const nodes = view.nodes.filter((node: string) => view.shown(node).queued > 0);
          return nodes.length > 0 ? { message: "the queue is not empty", nodes } : undefined;
        },
      },
    ],
  });
}

const SCENARIO = `protocol: queue
nodes: 2
duration: 2s
workload: { clients: 1, rate: 20/s, operations: [write], target: sticky }`;

const CHECKS = [
  { name: "converged", alone: "expect: { invariants: off }" },
  { name: "invariants", alone: "guarantees: off" },
];

describe.each(CHECKS)("$name", ({ name, alone }) => {
  function resultOf(protocol: AnyProtocol, settings: readonly string[] = []) {
    const overrides = settings.map((setting) => ({ path: setting.split("=")[0]!, value: setting.split("=")[1]! }));
    const { result } = run(loadFor(protocol, `${SCENARIO}\n${alone}`, "queue.yaml", { overrides }));
    return { ...result, check: result.expectations.find((check) => check.name === name) };
  }

  test.each([1, 30, 590])("passes if it holds %i s after the last write", (delay) => {
    const result = resultOf(queue(seconds(delay)));
    expect([result.verdict, result.check?.verdict, result.notAsked ?? []]).toEqual(["pass", "pass", []]);
  });

  test("fails if it does not hold after ten minutes, and gives the settings of a run that shows it", () => {
    const late = resultOf(queue(seconds(610)));
    expect(late.check).toMatchObject({ verdict: "fail", detail: expect.stringContaining("after the end of the run") });

    const shown = resultOf(queue(seconds(610)), late.evidenceSettings);
    expect(shown.check?.verdict).toBe("fail");
    expect(shown.check?.detail).not.toContain("after the end of the run");
  });

  test("changes neither the digest nor a metric", () => {
    const protocol = queue(seconds(610));
    const unchecked = run(loadFor(protocol, `${SCENARIO}\nexpect: { invariants: off }\nguarantees: off`)).result;
    const { digest, metrics, virtualTimeNs } = resultOf(protocol);
    expect([digest, metrics, virtualTimeNs]).toEqual([unchecked.digest, unchecked.metrics, seconds(2)]);
  });

  test("is unknown if the budget of events ends first", slow, () => {
    const result = resultOf(queue(seconds(610), ms(0.5)));
    expect([result.verdict, result.check?.verdict]).toEqual(["unknown", "unknown"]);
  });

  test("is skipped under a permanent fault that the protocol says it cannot survive", () => {
    const protocol = { ...queue(seconds(610)), staysLive: withAll };
    const result = resultOf(protocol, ["faults=[{ at: 1s, isolate: n2 }]"]);
    expect(result.notAsked?.map((skipped) => skipped.name)).toEqual([name === "converged" ? name : "drained"]);
  });
});

test("`converged` is unknown if a handler throws while the run continues", () => {
  const base = queue(seconds(30));
  const drain = () => {
    throw new Error("the queue is corrupt");
  };
  const throwing = { ...base, invariants: [], onTimer: { ...base.onTimer, drain } };
  const { result } = run(loadFor(throwing, SCENARIO, "queue.yaml"));

  expect(result.verdict).toBe("unknown");
  expect(result.expectations.find(({ name }) => name === "converged")?.detail).toContain("A handler threw");
});
