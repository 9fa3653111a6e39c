// @module-tag core
import { describe, expect, test } from "vitest";
import { check, defineProtocol, run } from "../../sim/index.ts";

/** A single node that keeps everything; `replies`: whether it ever answers. */
const served = (model: string, onRequest: object, replies = true) =>
  defineProtocol<any, { type: "Nothing" }>({
    name: model,
    model,
    boot: () => ({ all: [], sum: 0 }),
    onMessage: { Nothing: () => {} },
    onRequest: Object.fromEntries(
      Object.entries(onRequest).map(([f, serve]) => [
        f,
        (state: any, request: any, ctx: any) => {
          const value = (serve as (state: any, value: any) => unknown)(state, request.value);
          if (replies) ctx.reply(request, { type: "ok", value });
        },
      ]),
    ),
  });

const counter = { increment: (state: any, by: number) => (state.sum += by), read: (state: any) => state.sum };
const log = {
  send: (state: any, value: number) => (state.all = [...state.all, value]).length + 99,
  poll: (state: any) => state.all.map((value: number, at: number) => [at + 100, value]),
};
const scenario = {
  nodes: 1,
  seed: 2,
  duration: "2s",
  workload: { clients: 2, rate: "40/s", keys: { count: 1 }, until: "1s" },
};

describe("expectations go by the levels that check knows", () => {
  test("a counter may be eventually consistent, and its answers count where one order is asked for", () => {
    const script = [
      ["increment", 1],
      ["increment", 2],
      ["read", 1],
      ["read", 2],
    ].map(([f, client], at) => ({ at: `${100 * (at + 1)}ms`, client: `c${client}`, [f as string]: "k1" }));
    const ran = run({
      ...scenario,
      protocol: served("counter", counter),
      workload: { clients: 2, script },
      expect: { eventual: true, linearizable: true },
    });
    expect(
      ran.expectations.filter(({ name }) => name !== "invariants").map(({ name, verdict }) => [name, verdict]),
    ).toEqual([
      ["eventual", "pass"],
      ["linearizable", "pass"],
    ]);
    const lost = run({
      ...scenario,
      protocol: served("counter", {
        ...counter,
        increment: (state: any, by: number) => (state.sum = Math.min(state.sum + by, 5)),
      }),
      expect: { linearizable: true },
    });
    expect(lost.expectations.at(-1)!.detail).toContain("one of the two updates was lost");
  });

  test("a protocol may serve whatever model is listed, and be held against its level", () => {
    const ran = run({ ...scenario, duration: "3s", protocol: served("kafka", log), expect: { delivered: true } });
    expect([ran.verdict, ran.expectations.at(-1)!.detail, check(ran.history).model]).toEqual([
      "pass",
      expect.stringContaining("none lost"),
      "kafka",
    ]);
    const forgets = { ...log, poll: (state: any) => log.poll(state).slice(1) };
    expect(run({ ...scenario, protocol: served("kafka", forgets), expect: { delivered: true } }).verdict).toBe("fail");
    expect(() =>
      run({ ...scenario, duration: "3s", protocol: served("kafka", log), expect: { linearizable: true } }),
    ).toThrow("linearizable does not apply to kafka, the model of the protocol kafka; its levels are delivered");
  });

  test("a work queue delivers at least once: in any order, and again, but each job", () => {
    const jobs = {
      enqueue: (state: any, job: number) => void (state.all = [...state.all, job]),
      dequeue: (state: any) => state.all.pop() ?? null,
    };
    const script = [
      ["enqueue", 1],
      ["enqueue", 2],
      ["dequeue", 2],
      ["dequeue", 1],
      ["dequeue", 2],
    ].map(([f, client], at) => ({ at: `${100 * (at + 1)}ms`, client: `c${client}`, [f as string]: "k1" }));
    const judge = (onRequest: object) =>
      run({
        ...scenario,
        protocol: served("bag", onRequest),
        workload: { clients: 2, script },
        expect: { delivered: true },
      }).expectations.at(-1)!;
    expect(judge(jobs)).toMatchObject({
      verdict: "pass",
      detail: "2 messages acknowledged and delivered; no duplicates.",
    });
    expect(judge({ ...jobs, dequeue: (state: any) => state.all.splice(0).pop() ?? null })).toMatchObject({
      verdict: "fail",
      detail: expect.stringMatching(/^Lost: c1's enqueue of 1 /),
    });
    expect(() =>
      run({ ...scenario, protocol: served("bag", { ...jobs, push: jobs.enqueue }), expect: { delivered: true } }),
    ).toThrow(
      "`delivered` is checked against the model bag, which does not define `push`; it defines enqueue, dequeue, ack",
    );
  });

  test("who expects `delivered` of a queue with another model, or with none, is told which one it takes", () => {
    const queue = served("queue", { enqueue: () => null, dequeue: () => null });
    for (const protocol of [queue, { ...queue, model: undefined }])
      expect(() => run({ ...scenario, protocol: protocol as never, expect: { delivered: true } })).toThrow(
        'for at-least-once delivery, the protocol must declare `model: "bag"`',
      );
  });

  test("a refusal counts against availability, unless the protocol declares it as an answer", () => {
    const shop = (refusals?: { readonly [error: string]: string }) => ({
      ...served("counter", {}),
      onRequest: {
        increment: (_: any, request: any, ctx: any) =>
          ctx.reply(request, request.operation % 2 === 0 ? { type: "ok" } : { type: "fail", error: "payment-refused" }),
      },
      ...(refusals !== undefined && { refusals }),
    });
    const judge = (protocol: any) => {
      const { metrics, expectations } = run({
        ...scenario,
        protocol,
        workload: { clients: 1, rate: "10/s", arrivals: "regular", until: "1050ms" },
        expect: { availability: "== 100%" },
      });
      return [
        metrics["operations.ok"],
        metrics["operations.refused"],
        metrics["operations.fail"],
        metrics["availability"],
        expectations.at(-1)!.verdict,
      ];
    };
    expect(judge(shop())).toEqual([5, 0, 5, 0.5, "fail"]);
    expect(judge(shop({ "payment-refused": "The bank has said no." }))).toEqual([5, 5, 0, 1, "pass"]);
    expect(() => judge(shop(["payment-refused"] as any))).toThrow("the protocol's `refusals` is invalid");
  });

  test("nobody answered: no level has a verdict, wanted or not", () => {
    for (const [protocol, level] of [
      [served("counter", counter, false), "linearizable"],
      [served("kafka", log, false), "delivered"],
    ] as const) {
      for (const holds of [true, false]) {
        const { verdict, expectations } = run({ ...scenario, protocol, expect: { [level]: holds } });
        const told = expectations.find(({ name }) => name === level)!;
        expect([verdict, told.verdict, told.detail]).toEqual([
          "unknown",
          "unknown",
          expect.stringMatching(/^No operation completed/),
        ]);
      }
    }
  });
});

test("the history of a run knows what it means", () => {
  const { history } = run({
    ...scenario,
    protocol: served("semaphore(3)", { acquire: () => null }),
    expect: {},
    workload: {
      ...scenario.workload,
      script: [1, 2, 3].map((at) => ({ at: `${at * 100}ms`, client: "c1", acquire: "k1" })),
      rate: undefined,
      keys: undefined,
    },
  });
  expect(check(history)).toMatchObject({ verdict: "pass", model: "semaphore(3)" });
  // What is only like it is recognised by its operations.
  expect(check([...history]).model).toBe("mutex");
});
