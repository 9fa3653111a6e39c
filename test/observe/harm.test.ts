import { expect, test } from "vitest";
import { defineProtocol, ms, run } from "../../sim/library.ts";

/** Fails every other request, and emits one event of each kind per request. */
const flaky = defineProtocol<{ requests: number }, never>({
  name: "flaky",
  model: "register",
  boot: () => ({ requests: 0 }),
  onMessage: {},
  onRequest: {
    read(state, request, ctx) {
      state.requests += 1;
      ctx.emit("job.done", { took: ms(40) });
      ctx.emit("effect.repeated", {});
      ctx.reply(
        request,
        state.requests % 2 === 0 ? { type: "fail", error: "busy" } : { type: "ok", value: "never written" },
      );
    },
  },
  metrics: {
    jobs: { event: "job.done", summary: "Finished jobs." },
    "jobs.time": { event: "job.done", field: "took", unit: "duration", harm: "values", summary: "The time per job." },
    "effects.repeated": { event: "effect.repeated", harm: true, summary: "Duplicate effects." },
  },
});

test.each([
  ["linearizable", false, "pass", true],
  ["linearizable", true, "fail", undefined],
  ["availability", "< 60%", "pass", true],
  ["availability", "== 50%", "pass", true],
  ["availability", "< 10%", "fail", undefined],
  ["availability", ">= 40%", "pass", undefined],
  ["availability", "<= 100%", "pass", undefined],
  ["operations.fail", ">= 1", "pass", true],
  ["operations.fail", ">= 0", "pass", undefined],
  ["operations.fail", "!= 0", "pass", true],
  ["operations.info", "== 0", "pass", undefined],
  ["operations.ok", ">= 1", "pass", undefined],
  ["unavailable.longest", "> 50ms", "pass", true],
  ["unavailable.longest", "< 5s", "pass", undefined],
  ["effects.repeated.count", "> 0", "pass", true],
  ["effects.repeated.count", "< 100", "pass", undefined],
  ["jobs.count", "> 1", "pass", undefined],
  ["jobs.time.count", "> 1", "pass", undefined],
  ["jobs.time.max", "> 30ms", "pass", true],
])("%s: %s is a %s with harm %s", (name, wanted, verdict, harm) => {
  const script = [100, 200, 300, 400].map((at) => ({ at: `${at}ms`, client: "c1", read: "k1" }));
  const { expectations } = run({
    version: 1,
    protocol: flaky,
    nodes: 1,
    duration: "1s",
    workload: { script },
    expect: { [name]: wanted },
  });
  const result = expectations.find((one) => one.name === name);
  expect([result?.verdict, result?.harm]).toEqual([verdict, harm]);
});
