/** The work queue behaves as the Amazon SQS Developer Guide and OpenTelemetry's messaging conventions describe. */
import { describe, expect, it } from "vitest";
import { ms, seconds } from "../../../sim/protocol.ts";
import { parse, record, type Recording } from "../wire.ts";

function run(options: string, rest: string): Recording {
  const head = `version: 1\nprotocol: work-queue\nnodes: 2\nnetwork: { latency: 1ms }\noptions: { ${options} }\n`;
  return record(parse(head + rest));
}

/** Steps such as "1s c1 enqueue", all on the key k. */
function script(options: string, steps: string[], rest = "expect: { invariants: true, delivered: off }"): Recording {
  const items = steps.map((step) => step.replace(/(\S+) (\S+) (\S+)/, "{ at: $1, client: $2, $3: k }"));
  return run(options, `duration: 10s\nworkload: { clients: 3, timeout: 5s, script: [${items.join(", ")}] }\n${rest}`);
}

/** The result of each dequeue, and the tenth of a second in which it came. */
const receives = ({ history }: Recording): unknown[] =>
  history
    .filter(({ f, type }) => f === "dequeue" && type !== "invoke")
    .map(({ type, value, error, time }) => [type === "ok" ? value : error, Math.floor(time! / ms(100)) / 10]);

describe("a receive", () => {
  it("returns empty at once while the only job is in flight", () => {
    const outcome = script("lease: 30s, work: 5s", ["1s c1 enqueue", "2s c2 dequeue", "3s c3 dequeue"]);
    expect(receives(outcome)).toEqual([
      [1, 2],
      [null, 3],
    ]);
    expect(outcome.result.metrics).toMatchObject({ availability: 1, "receives.empty.count": 1 });
  });

  it("with long polling returns as soon as a job arrives, or empty after the wait", () => {
    const outcome = script("wait: 3s", ["1s c2 dequeue", "2s c3 dequeue", "2500ms c1 enqueue"]);
    expect(receives(outcome)).toEqual([
      [1, 2.5],
      [null, 5],
    ]);
  });

  it("that finds a FIFO group blocked is not taken as proof that jobs were lost", () => {
    const steps = ["1s c1 enqueue", "1100ms c1 enqueue", "2s c2 dequeue", "3s c3 dequeue"];
    const outcome = script("order: key, lease: 30s, work: 20s", steps, "expect: { delivered: true }");
    expect(receives(outcome).at(-1)).toEqual([null, 3]);
    expect(outcome.result.expectations.find(({ name }) => name === "delivered")?.verdict).toBe("pass");
  });

  it("that is retried leases only one job", () => {
    const slow =
      "faults: [{ at: 1500ms, for: 2s, slow: { link: [c2, n1], by: 400ms } }]\nexpect: { invariants: true, delivered: off }";
    const outcome = script("", ["1s c1 enqueue", "1100ms c1 enqueue", "2s c2 dequeue"], slow);
    expect(outcome.delivered("Dequeue").length).toBeGreaterThan(5);
    expect(new Set(outcome.sent<{ held: { token: number } }>("Leased").map(({ data }) => data.held.token)).size).toBe(
      1,
    );
  });
});

it.each(["10ms..30ms", "200ms", "45s"])("a healthy queue is fully available with jobs of %s", (work) => {
  const { result } = run(
    `work: ${work}`,
    "duration: 5s\nworkload: { clients: 2, until: 3s }\nexpect: { invariants: true, delivered: off }",
  );
  expect(result.metrics["availability"]).toBe(1);
});

it("the most recent receipt handle deletes a job after its visibility timeout", () => {
  const { result } = script("lease: 1s, renew: false, work: 2s", ["1s c1 enqueue", "2s c2 dequeue"]);
  expect(result.metrics).toMatchObject({ "jobs.time.count": 1, "queue.depth.last": 0 });
});

it.each([
  ["attempts", 0],
  ["receives", 1],
])("with limitCounts: %s, a receive whose response is lost leaves %i dead letters", (counts, dead) => {
  const lost =
    "faults: [{ at: 1500ms, for: 8s, block: { from: n1, to: c2 } }]\nexpect: { invariants: true, delivered: off }";
  const { result } = script(`limit: 1, limitCounts: ${counts}`, ["1s c1 enqueue", "2s c2 dequeue"], lost);
  expect(result.metrics).toMatchObject({ "jobs.dead.count": dead, "messaging.client.consumed.messages.count": 0 });
});

it("messaging.client.sent.messages counts each attempted message once, even if the queue is down", () => {
  const down = "faults: [{ at: 1500ms, crash: n1 }]\nexpect: { invariants: true, delivered: off }";
  const { result } = script("", ["1s c1 enqueue", "2s c1 enqueue", "3s c1 enqueue"], down);
  expect(result.metrics).toMatchObject({ "messaging.client.sent.messages.count": 3, "jobs.accepted.count": 1 });
});

describe("polling workers", () => {
  it.each([
    [1, 4],
    [2, 2],
    [4, 1],
  ])("%i on each of three clients finish twelve one-second jobs in %i s", (workers, rounds) => {
    const { result } = script(`workers: ${workers}, wait: 20s, work: 1s`, Array<string>(12).fill("1s c1 enqueue"));
    expect(result.metrics["jobs.time.count"]).toBe(12);
    expect(Math.floor(result.metrics["jobs.time.maxNs"]! / seconds(1))).toBe(rounds);
  });

  it("duplicate the share of jobs that outlast the visibility timeout", () => {
    const { result } = run(
      "workers: 30, wait: 20s, lease: 3s, work: 0s..6s, renew: false, once: false, fencing: false",
      "duration: 120s\nworkload: { clients: 1, rate: 2/s, operations: { enqueue: 1 }, until: 90s }\nexpect: { invariants: off, jobs.accepted.count: '> 0' }",
    );
    // Half of the jobs outlast the timeout. With about 180 jobs, three standard deviations are 0.11.
    const share = result.metrics["jobs.duplicated.count"]! / result.metrics["jobs.accepted.count"]!;
    expect(Math.abs(share - 0.5)).toBeLessThan(0.11);
  });
});

it("a job that is redriven before its move was acknowledged returns to the queue", () => {
  const faults = `faults:
  - { at: 1500ms, for: 3s, block: { from: n2, to: n1 } }
  - { at: 3s, redrive: all, to: n2 }
  - { at: 6s, redrive: all, to: n2 }
expect: { invariants: true, delivered: off }`;
  // The store's responses to the worker still arrive; only those to the queue are blocked.
  const { result } = script("poison: 1, limit: 1", ["1s c1 enqueue", "2s c2 dequeue"], faults);
  expect(result.faults.slice(1).map(({ answer }) => answer?.value)).toEqual([1, 0]);
  expect([result.verdict, result.metrics["queue.depth.last"]]).toEqual(["pass", 1]);
});

it("`jobs.time` includes a job that a final reader finds done, and only deletes", () => {
  // c2 writes the result at about 3 s. Its lease has expired by then, and c3 holds the latest receipt but has crashed.
  const outcome = run(
    "lease: 500ms, renew: false, work: 1s, fencing: false",
    `duration: 8s
workload:
  clients: 3
  until: 4s
  final: { after: 1s }
  script: [{ at: 1s, client: c1, enqueue: k }, { at: 2s, client: c2, dequeue: k }, { at: 2800ms, client: c3, dequeue: k }]
faults: [{ at: 2900ms, for: 500ms, crash: c3 }]
expect: { invariants: true, delivered: off }`,
  );
  const deleted = outcome.delivered<any>("Settle").findLast(({ data }) => data.outcome === "done")!.time;
  expect(deleted).toBeGreaterThan(seconds(5));
  expect(outcome.result.metrics).toMatchObject({
    "jobs.time.count": 1,
    "jobs.time.maxNs": deleted - outcome.delivered("Enqueue")[0]!.time,
  });
});
