import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { defineProtocol, type HistoryEvent, parseScenario, run, scenarios, type Value } from "../../../sim/index.ts";
import { jobs } from "./jobs.ts";
import { runScenario } from "../running.ts";
import { mistakes } from "../support.ts";

const looksOf = (history: readonly HistoryEvent[]): readonly HistoryEvent[] =>
  history.filter(({ client }) => client.startsWith("final-"));

/** Nobody tells anybody anything: each node keeps what it was sent. */
const alone = defineProtocol<{ values: Record<string, Value> }, { type: "None" }>({
  name: "alone",
  model: "kv",
  boot: () => ({ values: {} }),
  onMessage: { None: () => {} },
  onRequest: {
    read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: state.values[request.key] ?? null }),
    write(state, request, ctx) {
      state.values[request.key] = request.value;
      ctx.reply(request, { type: "ok" });
    },
  },
});

describe("a last look", () => {
  test("reads every key at every node, so long after the workload and the last fault, and in no metric", () => {
    const script = [
      { at: "100ms", client: "c1", write: "a", to: "n1" },
      { at: "200ms", client: "c1", write: "b", to: "n2" },
    ];
    const scenario = {
      version: 1,
      protocol: alone,
      nodes: 2,
      duration: "5s",
      network: { latency: "1ms" },
      workload: { clients: 1, script, until: "1s" },
      faults: [{ at: "2s", for: "500ms", pause: "n2" }],
      expect: { eventual: true },
    };
    const before = run(scenario);
    const looked = run({ ...scenario, workload: { ...scenario.workload, final: { after: "2s" } } });
    expect(
      looksOf(looked.history)
        .filter(({ type }) => type === "ok")
        .map(({ client, f, key, value }) => `${client} ${f} ${key} ${String(value)}`),
    ).toEqual(["final-n1 read a 1", "final-n1 read b null", "final-n2 read a null", "final-n2 read b 2"]);
    expect(looksOf(looked.history)[0]!.time).toBe(4.5e9);
    expect(
      [before, looked].map(({ expectations }) => expectations.find(({ name }) => name === "eventual")!.verdict),
    ).toEqual(["fail", "fail"]);
    expect(looked.metrics).toEqual({ ...before.metrics, "writes.lost": looked.metrics["writes.lost"] });
  });

  test("passes by who is down, and its sessions follow redirections", () => {
    const text =
      "version: 1\nprotocol: raft\nnodes: 3\nduration: 8s\nworkload: { keys: { count: 2 }, final: { after: 1s } }\nfaults: [{ at: 5s, crash: n2 }]\nexpect: { linearizable: true, eventual: true }\nguarantees: off";
    expect(runScenario(text).expectations.map(({ name, verdict }) => [name, verdict])).toEqual([
      ["invariants", "pass"],
      ["linearizable", "pass"],
      ["eventual", "pass"],
    ]);
  });

  test("takes all that is left in a queue whose jobs are to be delivered, also what comes back when a lease is over", () => {
    const scenario = {
      version: 1,
      protocol: jobs,
      nodes: 1,
      duration: "6s",
      workload: {
        clients: 2,
        rate: "50/s",
        keys: { count: 1 },
        operations: { enqueue: 3, dequeue: 2, ack: 1 },
        retry: false,
      },
      faults: [{ at: "1s", for: "1s", flaky: { link: ["c1", "n1"], loss: "50%" } }],
    };
    const judge = (options: object) =>
      run({ ...scenario, options }).expectations.find(({ name }) => name === "delivered");
    expect(judge({})).toMatchObject({ verdict: "pass" });
    expect(judge({ mutant: "at-most-once" })).toMatchObject({
      verdict: "fail",
      detail: expect.stringMatching(
        /^Lost: c1's enqueue of \d+ had completed at .*, although dequeue of k1 by final-n1 returned null/,
      ),
    });
    // The reads follow the run, so a short one is checked too.
    const { expectations } = run({ ...scenario, duration: "1500ms", faults: [] });
    expect(expectations).toContainEqual(expect.objectContaining({ name: "delivered", verdict: "pass" }));
  });

  test("is there in drawn scenarios whose expectations need it", () => {
    const all = fc.sample(scenarios(jobs, { nodes: [1], faults: ["pause"] }), { numRuns: 20, seed: 3 });
    for (const scenario of all)
      expect(run(scenario)).toMatchObject({
        verdict: "pass",
        expectations: expect.arrayContaining([expect.objectContaining({ name: "delivered", verdict: "pass" })]),
      });
  });

  test("needs clients, time and something to ask for", () => {
    expect(mistakes("nodes: 3\nduration: 4s\nworkload: { until: 3s, final: { after: 2s } }")).toEqual([
      "5:31 the final reads start 2s after the end of the workload at 3s, but the run ends at 4s",
    ]);
    expect(mistakes("nodes: 3\nduration: 4s\nworkload: { clients: 0, final: { after: 1s } }")).toEqual([
      "5:32 final reads need clients, but the workload has none",
    ]);
    expect(
      parseScenario("version: 1\nprotocol: alone\nnodes: 3\nduration: 9s\nworkload: { final: { after: 2s } }", {
        file: "-",
        protocols: () => alone,
        protocolNames: [],
      }).world.workload.until,
    ).toBe(6e9);
  });
});
