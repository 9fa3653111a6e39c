// @module-tag core
import { describe, expect, test } from "vitest";
import { check, operationsOf, readHistory, type Verdict, verifyBag } from "../../../sim/check/index.ts";
import { run } from "../../../sim/index.ts";

type Done = readonly [client: number, f: string, asked: unknown, returned?: unknown, type?: "fail" | "info"];

/** Each ended before the next began. */
function judge(...operations: readonly Done[]): Verdict {
  const lines = operations.flatMap(([process, f, asked, returned = asked, type = "ok"]) => [
    { process, type: "invoke", f, value: asked },
    { process, type, f, value: returned },
  ]);
  const { history } = readHistory(lines.map((line) => JSON.stringify(line)).join("\n"));
  const verdict = check(history, { model: "bag" });
  expect(verifyBag(verdict, operationsOf(history)).outcome).toBe(verdict.verdict === "unknown" ? "open" : "verified");
  return verdict;
}

const put = (value: unknown, type?: "fail" | "info"): Done => [1, "enqueue", value, value, type];
const got = (value: unknown): Done => [2, "dequeue", null, value];

describe("a queue that delivers at least once", () => {
  test("may deliver in any order, and again, which is counted", () => {
    expect(judge(put(1), put(2), got(2), got(1), got(2), [2, "ack", 2], got(2))).toMatchObject({
      verdict: "pass",
      consistency: "delivered",
      detail: "2 messages acknowledged and delivered; 2 duplicate deliveries",
    });
  });

  test("may deliver or lose what was never acknowledged", () => {
    expect(judge(put(1), put(2, "info"), put(3, "info"), got(3), got(1), got(null))).toMatchObject({
      verdict: "pass",
      detail: "1 message acknowledged and delivered; no duplicates",
    });
  });

  test("must deliver what was acknowledged before somebody finds it empty", () => {
    expect(judge(put(1), put(2), got(2), got(null))).toMatchObject({
      verdict: "fail",
      anomalies: ["lost"],
      failure: { operations: [0, 3] },
      detail:
        "lost: client 1's enqueue of 1 had completed (event 2), but 1 was never delivered, although dequeue by client 2 returned null (event 8)",
    });
    // It may still be there: nobody asked after it, or who asked may have been sent it.
    expect(judge(got(null), put(1), put(2), got(2)).verdict).toBe("unknown");
    expect(judge(put(1), got(null), [2, "dequeue", null, null, "info"]).verdict).toBe("unknown");
    expect(judge(put(1)).verdict).toBe("unknown");
  });

  test("is taken to have been drained where nobody records that there was nothing, and the verdict says so", () => {
    expect(judge(put(1), put(2), got(2))).toMatchObject({
      verdict: "fail",
      anomalies: ["lost"],
      hint: expect.stringContaining("assumes that the queue was drained"),
    });
  });

  test("delivers nothing that nobody enqueued, or not yet, or whose enqueue was refused", () => {
    expect(judge(put(1), got(1), got(7))).toMatchObject({
      verdict: "fail",
      anomalies: ["unexpected"],
      detail: "unexpected: dequeue by client 2 returned 7 (event 6), which had not been enqueued",
    });
    expect(judge(got(1), put(1), got(1)).anomalies).toEqual(["unexpected"]);
    expect(judge(put(1, "fail"), got(1)).anomalies).toEqual(["unexpected"]);
  });

  test("may be drained by one operation, as Jepsen's are", () => {
    const drained = (values: string): unknown => {
      const lines = [
        ":f :enqueue, :value 1",
        ":f :enqueue, :value 2",
        ":f :dequeue, :value nil",
        ":f :drain, :value nil",
      ].flatMap((line, at) => [
        `{:process 0, :type :invoke, ${line}}`,
        `{:process 0, :type :ok, ${at === 3 ? line.replace("nil", values) : line}}`,
      ]);
      return check(readHistory(lines.join("\n")).history, { model: "bag" }).verdict;
    };
    expect([drained("[1 2 2]"), drained("[2]")]).toEqual(["pass", "fail"]);
  });

  test("may begin with messages", () => {
    const history = operationsOf(
      readHistory('{"process":0,"type":"invoke","f":"dequeue"}\n{"process":0,"type":"ok","value":5}').history,
    );
    expect(
      [[5], "unknown", [6], undefined].map((initial) => check(history, { model: "bag", initial }).verdict),
    ).toEqual(["unknown", "unknown", "fail", "fail"]);
  });
});

test("an empty dequeue with a version does not show that the queue was drained", () => {
  const verdictWith = (version: object): string => {
    const events = [
      { type: "invoke", f: "enqueue", value: 1 },
      { type: "ok" },
      { type: "invoke", f: "dequeue" },
      { type: "ok", value: null, ...version },
    ];
    const text = events.map((event) => JSON.stringify({ process: 0, ...event })).join("\n");
    return check(readHistory(text).history, { model: "bag" }).verdict;
  };
  expect([verdictWith({}), verdictWith({ version: 1 })]).toEqual(["fail", "unknown"]);
});

test("a run that ends before its queue is drained is continued for the final reads", () => {
  const script = [
    { at: "0s", client: "c1", enqueue: "k1" },
    { at: "0s", client: "c1", enqueue: "k1" },
    { at: "0s", client: "c1", dequeue: "k1" },
  ];
  const { expectations } = run({
    version: 1,
    protocol: "work-queue",
    nodes: 1,
    duration: "100ms",
    workload: { clients: 1, script },
    expect: { delivered: true },
  });
  expect(expectations.find(({ name }) => name === "delivered")?.verdict).toBe("pass");
});

test("a dequeue with an unknown outcome explains a missing message only if it may consume from that queue", () => {
  const verdictWith = (...between: readonly object[]): string => {
    const events = [
      { process: 0, type: "invoke", f: "enqueue", key: "a", value: 1 },
      { process: 0, type: "ok" },
      ...between.map((event) => ({ process: 1, ...event })),
      { process: 2, type: "invoke", f: "dequeue", key: "a" },
      { process: 2, type: "ok", value: null },
    ];
    const { history } = readHistory(events.map((event) => JSON.stringify(event)).join("\n"));
    const verdict = check(history, { model: "bag" });
    expect(verifyBag(verdict, operationsOf(history)).outcome).not.toBe("wrong");
    return verdict.verdict;
  };
  const take = (key: string, end: object): object[] => [
    { type: "invoke", f: "dequeue", key },
    { type: "info", ...end },
  ];
  const ack = [{ type: "invoke", f: "ack", key: "a", value: 7 }, { type: "ok" }];
  expect(verdictWith(...take("a", {}))).toBe("fail");
  expect(verdictWith(...take("a", { mayConsume: true }))).toBe("unknown");
  expect(verdictWith(...take("a", { mayConsume: true, value: 1 }))).toBe("pass");
  expect(verdictWith(...take("b", { mayConsume: true }))).toBe("fail");
  expect(verdictWith(...ack, ...take("a", { mayConsume: true }))).toBe("fail");
  expect(() => verdictWith(...take("a", { mayConsume: "yes" }))).toThrow('"mayConsume": expected true or false');
});
