/** A guaranteed `converged` is checked even if the workload leaves it no time. */
import { expect, test } from "vitest";
import { defineProtocol, run, seconds } from "../../sim/index.ts";
import { runScenario } from "../scenario/running.ts";

const store = (more: string) => runScenario(`version: 1\nprotocol: lww-register\nduration: 4s\n${more}`);
const converged = ({ expectations }: ReturnType<typeof store>) => expectations.find(({ name }) => name === "converged");
const WRITES = "workload: { rate: 50/s, operations: [write] }";

test("the replicas get time after the end, which changes neither the digest nor a figure", () => {
  const [checked, unchecked] = [store(WRITES), store(`${WRITES}\nguarantees: off`)];
  expect(converged(checked)).toMatchObject({ verdict: "pass", detail: expect.stringContaining("after the end") });
  expect([checked.digest, checked.metrics]).toEqual([unchecked.digest, unchecked.metrics]);
});

const slowLinks = (workload: string, latency: string) =>
  store(`workload: { ${workload}, network: { latency: 1ms } }\nnetwork: { latency: ${latency} }`);

test.each(["rate: 50/s", "script: [{ at: 3900ms, client: c1, write: k }]"])(
  "over slow links, agreement passes and a difference proves nothing: %s",
  (workload) => {
    expect(converged(slowLinks(workload, "2s"))?.verdict).toBe("pass");
    expect(slowLinks(workload, "11m").notAsked).toContainEqual(
      expect.objectContaining({ name: "converged", kind: "degraded" }),
    );
  },
);

test("a write in flight at the end is waited for", () => {
  const result = store("network: { latency: 50ms }\nworkload: { script: [{ at: 3990ms, client: c1, write: k }] }");
  expect(converged(result)?.detail).toContain("after the end");
});

test("a script's quiet time starts at its last step", () => {
  expect(converged(store("workload: { script: [{ at: 100ms, client: c1, write: k }] }"))?.verdict).toBe("pass");
});

test("a replica that is partitioned or down for good is left out", () => {
  expect(converged(store(`${WRITES}\nfaults: [{ at: 1s, isolate: n1 }]`))?.detail).toContain("left out: n1");
  expect(converged(store(`${WRITES}\nfaults: [{ at: 1s, crash: n1 }]`))?.verdict).toBe("pass");
});

/** n1 pushes its values to the others at a fixed period. */
const pushing = (periodS: number, guarantee: true | { within: string }) =>
  defineProtocol<{ values: Record<string, any> }, { type: "Push"; values: Record<string, any> }, "push">({
    name: "pushing",
    model: "kv",
    promises: { converged: guarantee },
    boot: () => ({ values: {} }),
    onStart: (_, ctx) => void (ctx.self === "n1" && ctx.setTimer("push", seconds(periodS))),
    onTimer: {
      push({ values }, ctx) {
        for (const peer of ctx.peers) ctx.send(peer, { type: "Push", values: { ...values } });
        ctx.setTimer("push", seconds(periodS));
      },
    },
    onMessage: { Push: (state, { values }) => void (state.values = { ...values }) },
    onRequest: {
      write(state, request, ctx) {
        if (ctx.self !== "n1") return ctx.reply(request, { type: "redirect", to: "n1" });
        state.values[request.key] = request.value;
        ctx.reply(request, { type: "ok" });
      },
    },
    replicated: ({ values }) => values,
  });

// The writes go on until the end at 4 s, so only a copy of the run has quiet time.
test.each([
  ["1 s after the end meets a deadline of 2 s", 5, { within: "2s" }, "pass"],
  ["4 s after the end misses it", 8, { within: "2s" }, "fail"],
  ["26 s after the end misses it", 30, { within: "2s" }, "fail"],
  ["26 s after the end passes if the protocol declares no deadline", 30, true, "pass"],
] as const)("agreement %s", (_, periodS, guarantee, verdict) => {
  const protocol = pushing(periodS, guarantee);
  const result = run({ protocol, duration: "4s", workload: { rate: "20/s", operations: ["write"] } } as never);

  expect(result.expectations.find(({ name }) => name === "converged")?.verdict).toBe(verdict);
  expect(result.evidenceSettings !== undefined).toBe(verdict === "fail");
});
