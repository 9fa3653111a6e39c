// @module-tag core
/** A user's own metrics, in a protocol whose schedule is fixed, so that every figure can be worked out by hand. */
import { expect, test } from "vitest";
import { shownUnitOf } from "../../sim/campaign/sweep/names.ts";
import { defineProtocol, ms, type AnyProtocol } from "../../sim/protocol.ts";
import { run } from "../runs.ts";
import { withAnswer } from "../../sim/scenario/outcome/question.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import { checkParts } from "../../sim/scenario/protocol/protocol-parts.ts";
import { figure } from "../../viz/sweep/format.ts";

/** Every 100 ms each node reports two queues, discards three items, finishes its job and starts the next. */
const protocol = defineProtocol<{ job: number }, never, "tick">({
  name: "own",
  boot: () => ({ job: 0 }),
  onStart: (_, ctx) => ctx.setTimer("tick", ms(100)),
  onMessage: {},
  onRequest: {},
  onTimer: {
    tick(state, ctx) {
      ctx.setTimer("tick", ms(100));
      ctx.emit("measured", { queue: "busy", depth: ctx.self === "n1" ? 40 : 10 });
      ctx.emit("measured", { queue: "idle", depth: 0 });
      ctx.emit("discarded", { items: 3 });
      ctx.emit("finished", { job: `${ctx.self}/${state.job}` });
      ctx.emit("started", { job: `${ctx.self}/${(state.job += 1)}` });
    },
  },
  metrics: {
    depth: { kind: "gauge", event: "measured", field: "depth", by: ["queue"], summary: "Waiting items." },
    discards: { kind: "amount", event: "discarded", field: "items", summary: "Discarded items." },
    turns: { kind: "interval", start: "started", event: "finished", summary: "A node's time for a job." },
    jobs: { kind: "interval", start: "started", event: "finished", key: "job", sum: true, summary: "A job's time." },
  },
}) as AnyProtocol;

function scenarioWith(keys: object) {
  const file = { version: 1, protocol: "own", nodes: 2, duration: "10.05s", workload: { clients: 0 }, ...keys };
  return parseScenario(JSON.stringify(file), { file: "own.yaml", protocols: () => protocol, protocolNames: ["own"] });
}

function ran(expectations: object, ...faults: object[]) {
  const { result } = run(scenarioWith({ faults, expect: expectations }));
  const checks = result.expectations.filter(({ name }) => name !== "invariants");
  return { ...result, checks: checks.map(({ verdict, detail }) => `${verdict}: ${detail}`) };
}

test("a gauge is judged by its worst label and its worst node, and an amount counts items", () => {
  expect(ran({ "depth.last": "< 50", "discards.count": "== 600" }).checks).toEqual([
    "pass: Measured 40 (expected < 50).",
    "pass: Measured 600 (expected == 600).",
  ]);
});

test("a limit on a gauge that stopped is unknown, and one sample is enough for a lower bound or a violation", () => {
  const { checks } = ran(
    { "depth.max": "< 50", "depth.p99": "> 5", "depth.last": "< 5" },
    { at: "2.05s", crash: "all" },
  );
  const stale = "depth(busy) was not measured for the last 8.05s of the run, after 2s";
  expect(checks).toEqual([
    `unknown: Measured 40 (expected < 50), but ${stale}.`,
    `pass: Measured 40 (expected > 5). ${stale}.`,
    `fail: Measured 40, but expected < 5. ${stale}.`,
  ]);
});

test("a long interruption of a gauge's samples leaves its maximum unknown, but not its last value", () => {
  const { checks } = ran({ "depth.max": "< 50", "depth.last": "< 50" }, { at: "2.05s", for: "5s", crash: "all" });
  expect(checks.map((check) => check.split(":")[0])).toEqual(["unknown", "pass"]);
});

test("an interval that is open at the end counts, and leaves a higher limit unknown", () => {
  const { checks, metrics } = ran(
    { "jobs.max": "< 5s", "jobs.last": "< 1m", "jobs.sum": "> 1s" },
    { at: "2.05s", crash: "n1" },
  );
  // n2 has just started a job too.
  const open = "2 intervals were still open when the run ended, the longest after 8.05s";
  expect(checks).toEqual([
    `fail: Measured 8.05s or more, but expected < 5s. ${open}.`,
    `unknown: Measured 8.05s or more (expected < 1m), but ${open}.`,
    `pass: Measured 19.9 job-seconds or more (expected > 1s). ${open}.`,
  ]);
  expect(metrics["jobs.count"]).toBe(19 + 99);
});

test("without a key, one node's progress does not end the interval of a node that is stuck", () => {
  const { metrics } = ran({ invariants: true }, { at: "2.05s", crash: "n1" });
  expect([metrics["turns.maxNs"], metrics["turns.count"]]).toEqual([ms(8050), 19 + 99]);
});

test("an answer does not present an open interval as finished, in either run of a question", () => {
  const answer = "All jobs finished within {jobs.max}.";
  const scenario = scenarioWith({
    faults: [{ at: "2.05s", crash: "n1" }],
    question: { asks: "How long?", answer, change: { duration: "5.05s" } },
  });
  const question = scenario.question!;
  const open = (time: string): string =>
    `In this run, jobs.max was ${time}. jobs.max is a lower bound: 2 intervals were still open when the run ended, the longest after ${time}.`;
  expect(withAnswer(run(scenario).result, question, run(question.changed!).result).question).toMatchObject({
    answer: open("8.05s"),
    changed: open("3.05s"),
  });
});

test("a sweep shows a sum of overlapping intervals in their own unit", () => {
  ran({ invariants: true });
  expect(figure(ms(19_900), shownUnitOf("jobs.sum"))).toBe("19.9 job-seconds");
  expect(figure(ms(19_900), shownUnitOf("jobs.max"))).toBe("19.9s");
});

test("a fault that never starts is reported with its reason", () => {
  const { warnings } = ran({ invariants: true }, { when: "discarded", nth: 1000, crash: "n1" });
  expect(warnings).toEqual([
    "the fault `crash` never started: it waits for occurrence 1000 of discarded, which occurred 200 times",
  ]);
});

test.each([
  [{ "2xx": { event: "e", summary: "" } }, "the metric `2xx` has an invalid name"],
  [{ a: { kind: "gauge", event: "e", summary: "" } }, "the metric `a` needs a `field`, because its kind is gauge"],
  [{ a: { kind: "level", event: "e", summary: "" } }, "the metric `a` has the unknown kind `level`"],
  [
    { a: { kind: "interval", event: "e", summary: "" } },
    "the metric `a` is an interval, so it needs `start` or `field`",
  ],
])("an error in a declaration names the metric and the rule: %j", (metrics, message) => {
  expect(checkParts({ ...protocol, metrics }).mistakes.map((mistake) => mistake.message)).toEqual([message]);
});

test("two faults of one kind that never start have distinct warnings", () => {
  const late = { when: "discarded", nth: 1000, crash: "n1" };
  const { warnings } = ran({ invariants: true }, late, late);
  expect(warnings?.map((warning) => warning.split(" never started")[0])).toEqual([
    "the fault `crash`",
    "the fault `crash` (number 2 with that name)",
  ]);
});
