/** Work and unchecked harm, in a protocol whose schedule is fixed, so that every count can be worked out by hand. */
import { describe, expect, test } from "vitest";
import { verdictSentence } from "../../sim/cli/run/verdict.ts";
import { balanceText } from "../../sim/explain/work.ts";
import { defineProtocol, ms, seconds, type AnyProtocol, type Work } from "../../sim/protocol.ts";
import { run } from "../runs.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import { checkParts } from "../../sim/scenario/protocol/protocol-parts.ts";
import { bundledContext } from "../scenario/bundled.ts";

const jobs: Work = { noun: "job", key: "id", accepted: "accepted", completed: "done", failed: { died: "dropped" } };

/** Accepts job N after N seconds, ten in all. `fate` gives the events that follow, 100 ms apart. */
function queue(fate: (id: number) => readonly string[], more: Partial<AnyProtocol> = {}): AnyProtocol {
  const protocol = defineProtocol<{ id: number }, never, "accept" | "emit">({
    name: "own",
    boot: () => ({ id: 0 }),
    onStart: (_, ctx) => ctx.setTimer("accept", seconds(1)),
    onMessage: {},
    onRequest: {},
    onTimer: {
      accept(state, ctx) {
        const id = (state.id += 1);
        ctx.setTimer("accept", seconds(1));
        ctx.emit("accepted", { id });
        fate(id).forEach((event, at) => ctx.setTimer("emit", ms(100 * (at + 1)), `${event} ${id} ${at}`));
      },
      emit: (_, ctx, key) => ctx.emit(key.split(" ")[0]!, { id: Number(key.split(" ")[1]), depth: 0 }),
    },
    metrics: {
      doubles: { event: "doubled", harm: true, by: ["id"], summary: "Duplicates." },
      retries: { event: "retried", harm: "tolerated", summary: "Retries." },
      depth: { kind: "gauge", event: "done", field: "depth", unit: "count", summary: "Waiting jobs." },
    },
    work: { jobs },
  });
  return { ...protocol, ...more };
}

function resultOf(protocol: AnyProtocol, expected?: object) {
  const file = { version: 1, protocol: "own", nodes: 1, duration: "10.5s", workload: { clients: 0 }, expect: expected };
  const context = { file: "own.yaml", protocols: () => protocol, protocolNames: ["own"] };
  return run(parseScenario(JSON.stringify(file), context)).result;
}

const bundled = (keys: string) => run(parseScenario(`{ version: 1, ${keys} }`, bundledContext)).result;
const noDoubles = { "doubles.count": "== 0" };

describe("work", () => {
  test("every item ends once: a redrive takes back its failure, and a repeated completion is ignored", () => {
    const fates = [["died"], ["died", "accepted", "done"], ["done", "done"], []];
    const { work, metrics } = resultOf(queue((id) => fates[id - 1] ?? ["done"]));
    expect(work?.map(balanceText)).toEqual([
      "8 of 10 jobs completed; 1 was dropped; 1 is open (1 overdue, after up to 6.5s)",
    ]);
    expect(["accepted", "completed", "failed", "lost", "open"].map((one) => metrics[`work.jobs.${one}`])).toEqual([
      10, 8, 1, 0, 1,
    ]);
  });

  test("overdue work leaves a count of bad events unknown, and a run without expectations too", () => {
    const stuck = queue((id) => (id <= 6 ? ["done"] : []));
    expect(resultOf(stuck, noDoubles).expectations.at(-1)?.detail).toBe(
      "Measured 0 (expected == 0), but 3 of 10 jobs were overdue at the end, after up to 3.5s.",
    );
    expect(resultOf(stuck).expectations.at(-1)).toMatchObject({ name: "work", verdict: "unknown" });
  });

  test("an item in progress, or within its declared time, is not overdue", () => {
    const patient = queue((id) => (id <= 6 ? ["done"] : []), { work: { jobs: { ...jobs, within: () => seconds(4) } } });
    const results = [queue((id) => (id < 10 ? ["done"] : [])), patient].map((one) => resultOf(one, noDoubles));
    expect(results.map((one) => verdictSentence(one))).toEqual(Array(2).fill("PASS: both expectations held"));
  });

  test("an item that the protocol no longer holds is lost", () => {
    const held = { event: "done", field: "depth" };
    const fate = (id: number): string[] => (id === 3 ? [] : ["done"]);
    expect(verdictSentence(resultOf(queue(fate, { work: { jobs: { ...jobs, held } } }), noDoubles))).toBe(
      "PASS, but 1 of 10 jobs was lost",
    );
  });

  test("events without the key do not add up", () => {
    const { expectations } = resultOf(queue(() => ["done"], { work: { jobs: { ...jobs, key: "job" } } }));
    expect(expectations.at(-1)?.detail).toContain("does not add up: the event accepted has no field `job`");
  });

  test.each([
    [{ ...jobs, complete: "done" }, "has the unknown field `complete`, did you mean `completed`?"],
    [{ ...jobs, key: undefined }, "needs `key`, a string"],
    [{ ...jobs, failed: ["died"] }, 'needs words by event in `failed`, as in { "job.died": "dead-lettered" }'],
    [{ ...jobs, completed: "accepted" }, "uses the event `accepted` twice"],
    [{ ...jobs, completed: "don" }, "uses the event `don`, which is not in `events`, did you mean `done`?"],
  ])("a wrong declaration is an input error: %#", (wrong, message) => {
    const events = { accepted: "", done: "", died: "" };
    const { mistakes } = checkParts(queue(() => [], { events, work: { jobs: wrong as Work } }));
    expect(mistakes.map((one) => one.message)).toEqual([`the work \`jobs\` ${message}`]);
  });

  test("`unfinished` may read a labelled metric that is absent, but not a misspelt one", () => {
    const reading = (name: string) => queue(() => ["done"], { unfinished: (all) => (all[name] ? "Left." : undefined) });
    expect(resultOf(reading("doubles(7).count")).verdict).toBe("pass");
    expect(() => resultOf(reading("double.count"), noDoubles)).toThrow("did you mean `doubles.count`?");
  });

  test("a limit on skipped records is unknown without consumers, and one on the brokers is not", () => {
    const { expectations } = bundled(`protocol: kafka, duration: 3s, workload: { rate: 5/s, clients: { consumer: 0 } },
      expect: { invariants: off, records.skipped.count: "== 0", leader.unclean.count: "== 0" }, guarantees: off`);
    expect(expectations.map(({ verdict }) => verdict)).toEqual(["unknown", "pass"]);
  });

  test("a crash of the queue loses no job, and the loss of its disk does", () => {
    const lost = (lose: string) =>
      bundled(`protocol: work-queue, options: { workers: 1, work: 1h, lease: 2h }, duration: 3s, disk: { sync: 80ms },
        workload: { clients: 1, rate: 20/s, arrivals: regular, until: 1.5s, operations: { enqueue: 1 } },
        faults: [{ at: 1.5s, for: 1s, crash: n1, lose: ${lose} }], expect: { invariants: off }`).metrics;
    expect(lost("unsynced")["work.jobs.lost"]).toBe(0);
    expect(lost("disk")["work.jobs.lost"]).toBeGreaterThan(20);
  });

  test("scheduled times are due while the server is down, and a long catch-up takes one step", () => {
    const { work } = bundled(`protocol: workflow, workload: { clients: 0 }, duration: 2000000.5s,
      options: { schedule: { every: 1s, overlap: skip } }, faults: [{ at: 0.5s, for: 1999996.1s, crash: n1 }, { at: 1999998.5s, crash: n1 }]`);
    // One of the times up to 1,999,996 starts, and so do the next two. The last two find the server down.
    expect(work?.at(-1)).toMatchObject({ accepted: 2_000_000, completed: 3, open: 2, overdue: 1 });
  });
});

describe("the verdict line", () => {
  const fates = [["doubled", "done"], ["doubled", "retried", "done"], ["died"]];
  const sentence = (expected: object) =>
    verdictSentence(
      resultOf(
        queue((id) => fates[id - 1] ?? ["done"]),
        expected,
      ),
    );

  test("names failed work and harmful events, but not tolerated ones", () => {
    expect(sentence({})).toBe("PASS, but 1 of 10 jobs was dropped and `doubles.count` was 2");
  });

  test("leaves out what expectations cover, which a single label does not", () => {
    const failures = { "work.jobs.failed": "<= 1" };
    expect(sentence({ ...failures, "doubles.count": "< 5" })).toBe("PASS: all 3 expectations held");
    expect(sentence({ ...failures, "doubles(1).count": "< 5" })).toContain("but `doubles.count` was 2");
  });

  test("warns that a gauge's count is its number of samples", () => {
    expect(sentence({ "depth.count": "== 9" })).toContain("with a warning about depth.count");
  });

  test("does not call increments lost that a counter's replicas have yet to merge", () => {
    expect(
      bundled("protocol: crdt-g-counter, duration: 4s, workload: { until: 4s }, expect: {}").unchecked,
    ).toBeUndefined();
  });

  test.each([
    ["quorum-store", "all", true],
    ["lww-register", "all", true],
    ["quorum-store", "n1", false],
  ])("counts overwritten writes that %s lost with the disks of %s", (protocol, nodes, losesAll) => {
    const workload = "{ rate: 60/s, keys: { count: 3 } }";
    const faults = `[{ at: 1s, for: 200ms, crash: ${nodes}, lose: disk }]`;
    const keys = `protocol: ${protocol}, duration: 3s, workload: ${workload}, faults: ${faults}, expect: {}`;
    const { result, history } = run(parseScenario(`{ version: 1, ${keys} }`, bundledContext));
    const acknowledged = history.filter(({ type, f, time }) => type === "ok" && f === "write" && time < 1.1e9);
    expect(acknowledged.length).toBeGreaterThan(3);
    expect(result.metrics["writes.lost"]).toBe(losesAll ? acknowledged.length : 0);
  });

  test.each([
    ["protocol: raft, faults: [{ at: 6s, crash: [n1, n2] }], expect: { linearizable: true }", "progress"],
    ["protocol: crdt-or-set, network: { loss: 100% }, expect: { converged: off }", "converged"],
    ["protocol: raft, faults: [{ at: 2s, for: 3s, crash: all }], expect: { linearizable: true }", "availability"],
    ["protocol: crdt-g-counter, faults: [{ at: 1s, isolate: n1 }], expect: { availability: '> 99%' }", "converged"],
    [
      "protocol: primary-backup, options: { replication: asynchronous }, faults: [{ at: 2s, crash: role(backup) }], expect: {}",
      "replication.lag.last",
    ],
    [
      "protocol: primary-backup, options: { replication: asynchronous }, faults: [{ at: 2s, for: 3s, isolate: role(primary) }], expect: {}",
      "writes.lost",
    ],
    ["protocol: dns-plans, faults: [{ at: 1s, crash: [n2, n3] }], expect: {}", "record.lag.last"],
    ["protocol: workflow, options: { workflowId: key, idReusePolicy: reject-duplicate }", "operations.refused"],
    ["protocol: two-phase-commit, faults: [{ at: 5s, diskStall: n2 }], expect: {}", "progress"],
  ])("qualifies a pass of %s", (keys, name) => {
    const { unchecked } = bundled(`duration: 8s, workload: { rate: 20/s }, ${keys}`);
    expect(unchecked?.[0]?.name).toBe(name);
  });
});
