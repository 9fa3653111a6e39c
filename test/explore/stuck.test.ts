// @module-tag extended
import { expect, test } from "vitest";
import { explore, run } from "../../sim/library.ts";
import { defineProtocol, ms, type Protocol } from "../../sim/protocol.ts";
import { isNightly, slow } from "../cases.ts";
import { singlePaxos } from "./single-paxos.ts";

const stuck = (protocol: any, bounds: object, more = {}) =>
  explore({ version: 1, protocol, explore: { operations: 1, ...bounds }, ...more }, { stuck: true });

test("two-phase commit blocks a prepared participant when the coordinator stays down", () => {
  const { verdict, counterexample, stuck: found } = stuck("two-phase-commit", {});
  expect(verdict).toBe("fail");
  expect(counterexample!.steps.filter((step) => "down" in step)).toEqual([{ down: "n1" }]);
  expect(found!.state!.nodes.some(({ fields }) => fields?.["transactions"]?.includes("prepared"))).toBe(true);
  expect(counterexample!.failures[0]!.detail).toContain("with n1 down, the goal is not reached");
});

test("two-phase commit does not block on a participant, a restart or a lost message, with no timeout left", () => {
  expect(stuck("two-phase-commit", { downAmong: ["n2", "n3"], timeouts: 0 }).verdict).toBe("pass");
  expect(stuck("two-phase-commit", { down: 0, crashes: 1, drops: 1, timeouts: 0 }).verdict).toBe("pass");
});

test("the counterexample passes once participants no longer wait", () => {
  const { scenario } = stuck("two-phase-commit", {}).counterexample!;
  expect(run(scenario, { mutant: "aborts-in-doubt" }).verdict).toBe("pass");
});

test("Paxos is never stuck while a majority is up", () => {
  const result = stuck(singlePaxos(true), isNightly ? { timeouts: 1 } : { drops: 1 });
  expect(result.verdict).toBe("pass");
  expect(result.searches[0]!.continued!.succeeded).toEqual(["write"]);
});

test("without a majority, Paxos is stuck; with ever higher ballots that cannot be proven", slow, () => {
  const proven = stuck(singlePaxos(false), { down: 2 });
  expect([proven.verdict, proven.counterexample!.steps.length]).toEqual(["fail", 4]);
  const unproven = stuck(singlePaxos(true), { down: 2 });
  expect([unproven.verdict, unproven.stuck!.state!.isProven]).toEqual(["unknown", false]);
});

/** n1 asks n2 before it replies. */
const asking = (overrides: Partial<Protocol<any, any, "again">>) =>
  defineProtocol<any, any, "again">({
    name: "asking",
    boot: () => ({ request: null, isReady: false }),
    onRequest: {
      read(state, request, ctx) {
        if (ctx.self !== "n1" || state.request !== null) return;
        state.request = request;
        ctx.send("n2", { type: "Ask" });
        ctx.setTimer("again", ms(10));
      },
    },
    onTimer: { again() {} },
    onMessage: {
      Ask: (_state, _message, from, ctx) => ctx.send(from, { type: "Answer" }),
      Answer: ({ request }, _message, _from, ctx) => ctx.reply(request, { type: "ok", value: null }),
    },
    ...overrides,
  });
const resending: Partial<Protocol<any, any, "again">> = {
  onTimer: {
    again(_state, ctx) {
      ctx.send("n2", { type: "Ask" });
      ctx.setTimer("again", ms(10));
    },
  },
};

test.each([false, true])("a lost message is fatal only without retransmission (fifo: %s)", (fifo) => {
  const settings = { nodes: 2, network: { fifo } };
  expect(stuck(asking({}), { down: 0 }, settings).verdict).toBe("pass");
  expect(stuck(asking({}), { down: 0, drops: 1 }, settings).counterexample!.steps.at(-2)).toHaveProperty("drop");
  expect(stuck(asking(resending), { down: 0, drops: 2 }, settings).verdict).toBe("pass");
});

test.each([false, true])("resending for ever to a node that ignores it is proven stuck (fifo: %s)", (fifo) => {
  const deaf = asking({ ...resending, onMessage: { Ask() {} } });
  expect(stuck(deaf, { down: 0 }, { nodes: 2, network: { fifo } }).verdict).toBe("fail");
});

test("a message that arrives too early and is ignored leads to a stuck state", () => {
  const early = asking({
    onStart: (_state, ctx) => ctx.self === "n1" && ctx.send("n2", { type: "Hello" }),
    onMessage: {
      ...asking({}).onMessage,
      Hello: (state) => void (state.isReady = true),
      Ask: ({ isReady }, _message, from, ctx) => isReady && ctx.send(from, { type: "Answer" }),
    },
  });
  expect(stuck(early, { down: 0 }, { nodes: 2 }).verdict).toBe("fail");
  expect(stuck(early, { down: 0 }, { nodes: 2, network: { fifo: true } }).verdict).toBe("pass");
});

test("a cluster that refuses everything, or a goal that is always true, is no pass", () => {
  const refusing = asking({
    onRequest: { read: (_s, request, ctx) => ctx.reply(request, { type: "fail", error: "no" }) },
  });
  expect(stuck(refusing, {}).reason).toBe("every operation can complete, but none was seen to succeed");
  expect(stuck(asking({ explore: { goal: () => true } }), {}).reason).toContain("the goal is true in every state");
  expect(() => stuck(asking({ explore: { goal: () => 1 as never } }), {})).toThrow("must return true or false");
  expect(() => stuck(asking({}), { downAmong: ["n9"] })).toThrow("there is no node or role `n9`");
});

test("a declared `sometimes` that no state reaches is reported, with or without --stuck", () => {
  const marking = asking({
    sometimes: { asked: "", "timed out": "" },
    onTimer: { again: (_state, ctx) => ctx.sometimes("timed out") },
    onMessage: {
      ...asking({}).onMessage,
      Ask: (_s, _m, from, ctx) => (ctx.sometimes("asked"), ctx.send(from, { type: "Answer" })),
    },
  });
  const unreached = (timeouts: number) =>
    explore({ version: 1, protocol: marking, explore: { operations: 1, timeouts } }).neverReached;
  expect([unreached(0), unreached(1)]).toEqual([["timed out"], []]);
  expect(stuck(marking, { down: 0, timeouts: 1 }).neverReached).toEqual([]);
});

test("a goal that needs more operations than the bound allows is unknown, not stuck", () => {
  const counting = asking({
    boot: () => ({ reads: 0 }),
    onRequest: {
      read(state, request, ctx) {
        state.reads += 1;
        ctx.reply(request, { type: "ok", value: null });
      },
    },
    explore: { goal: ({ shown }) => (shown("n1") as { reads: number }).reads >= 1 },
  });
  const { verdict, reason } = stuck(counting, { operations: 0 }, { nodes: 1 });
  expect([verdict, reason]).toEqual(["unknown", expect.stringContaining("try --operations 1") as string]);
  expect(stuck(counting, { operations: 1 }, { nodes: 1 }).verdict).toBe("pass");
});

test("a handler that throws in the only continuation is named as the cause", () => {
  const throwing = asking({
    onMessage: {
      Ask() {
        throw new Error("broken");
      },
    },
  });
  expect(stuck(throwing, { down: 0 }, { nodes: 2 }).reason).toContain("a handler throws");
});
