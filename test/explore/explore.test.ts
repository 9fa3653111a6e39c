import { describe, expect, test } from "vitest";
import { BoundsPlan } from "../../sim/explore/bounds.ts";
import { setupOf } from "../../sim/explore/setup.ts";
import { defineProtocol, explore, ms, protocols, run, type AnyProtocol, type Ctx } from "../../sim/library.ts";
import { slow, slowCases } from "../cases.ts";
import { oneVote } from "./one-vote.ts";
import { parse } from "./support.ts";

describe("real bugs", () => {
  test.each([
    ["raft", "vote-not-persisted", /votes survive restarts/],
    ["raft", "reply-before-persist", /terms never go back/],
    ["abd", "reads-store-nothing", /^Read of k1 by c\d returned null/],
    ...slowCases(["dns-plans", "old-plan-applied", /plans never go back/]),
  ])("%s with %s fails within the default bounds, and so does its counterexample", (protocol, mutant, failure) => {
    const { verdict, counterexample } = explore({ version: 1, protocol }, { mutant });
    expect(verdict).toBe("fail");
    expect(counterexample!.failures[0]!.detail).toMatch(failure);

    const replayed = run(counterexample!.scenario);
    expect([replayed.verdict, replayed.warnings]).toEqual(["fail", undefined]);
    expect(run(counterexample!.scenario.replace(/^options: .*\n/m, "")).verdict).toBe("pass");
  });

  test("the scenario of the AWS outage has its race without any fault", () => {
    const { counterexample } = explore("outages/aws-dynamodb-2025", {
      set: { explore: "{ timeouts: 4, crashes: 0 }" },
    });
    expect(counterexample!.failures[0]!.detail).toMatch(/plan 2 overwrote the newer plan 3/);
    // Two plans are made, and two workers ask. Each worker's Ask, Plans and Apply arrive.
    expect(counterexample!.steps.filter((step) => "timer" in step)).toHaveLength(4);
    expect(counterexample!.steps.filter((step) => "deliver" in step)).toHaveLength(6);
  });

  test.each(["raft", "abd", "dns-plans"])("%s passes its default bounds", slow, (protocol) => {
    expect(explore({ version: 1, protocol }).verdict).toBe("pass");
  });
});

/** n1 sends numbers to n2 at boot, and n2 notes them. It is a violation if `isBad` accepts what n2 has noted. */
function listener(isBad: (got: readonly number[]) => boolean, numbers = (_: Ctx<any>) => [1, 2]): AnyProtocol {
  return defineProtocol<{ got: number[] }, { type: "Number"; n: number }>({
    name: "listener",
    boot: () => ({ got: [] }),
    onStart(_, ctx) {
      if (ctx.self === "n1") for (const n of numbers(ctx)) ctx.send("n2", { type: "Number", n });
    },
    onMessage: { Number: (state, { n }) => void state.got.push(n) },
    onRequest: {},
    invariants: [
      {
        name: "good",
        summary: "",
        begin: () => null,
        onChange: (_, node, view) => (isBad(view.shown(node)!.got) ? { message: "bad", nodes: [node] } : undefined),
      },
    ],
  });
}

const stepsOf = (protocol: AnyProtocol, bounds: object, rest: object = {}) => {
  const { verdict, counterexample } = explore({
    version: 1,
    protocol,
    nodes: 2,
    explore: { crashes: 0, ...bounds },
    ...rest,
  });
  return verdict === "fail" ? counterexample!.steps : verdict;
};
const link = { from: "n1", to: "n2" };

describe("what is searched", () => {
  const secondFirst = listener((got) => got[0] === 2);
  const fifo = { network: { fifo: true } };

  test("TCP delivers in order, unless the protocol has its own connections", () => {
    const tcp = { network: { transport: "tcp" } };
    expect(stepsOf(secondFirst, {}, tcp)).toBe("pass");
    expect(stepsOf({ ...secondFirst, onDisconnect() {} }, {}, tcp)).toEqual([{ deliver: "Number", ...link, nth: 2 }]);
  });

  test("a counterexample keeps its TCP, and replays", () => {
    const protocol = listener((got) => got.length === 2);
    const { counterexample } = explore({
      version: 1,
      protocol,
      nodes: 2,
      network: { transport: "tcp" },
      explore: { crashes: 0 },
    });

    expect(counterexample!.scenario).toContain("transport: tcp");
    expect(run(counterexample!.scenario, { protocols: { listener: protocol } }).verdict).toBe("fail");
  });

  test("messages overtake each other, unless the network is FIFO and loses nothing", () => {
    expect(stepsOf(secondFirst, {})).toEqual([{ deliver: "Number", ...link, nth: 2 }]);
    expect(stepsOf(secondFirst, {}, fifo)).toBe("pass");
    expect(stepsOf(secondFirst, { drops: 1 }, fifo)).toEqual([
      { drop: "Number", ...link },
      { deliver: "Number", ...link },
    ]);
  });

  test("a message arrives twice only within the bound", () => {
    const thrice = listener(
      (got) => got.length === 3,
      () => [1],
    );
    expect(stepsOf(thrice, { duplicates: 1 })).toBe("pass");
    expect(stepsOf(thrice, { duplicates: 2 })).toEqual([
      { duplicate: "Number", ...link },
      { duplicate: "Number", ...link },
      { deliver: "Number", ...link },
    ]);
  });

  test("every result of pick is tried, also at boot", () => {
    const picked = listener(
      (got) => got[0] === 32,
      (ctx) => [ctx.pick([10, 20, 30]) + ctx.pick([1, 2])],
    );
    expect(stepsOf(picked, {})).toEqual([
      { boot: "n1", picks: [2, 1] },
      { deliver: "Number", ...link },
    ]);
  });

  test("a crash keeps any prefix of the unsynced writes to a file", () => {
    const torn: AnyProtocol = {
      ...listener((got) => got.length === 1),
      boot: (ctx) => ({ got: ctx.disk.read("log").slice() }),
      onStart: (_, ctx) => ctx.setTimer("write", ms(1)),
      onTimer: { write: (_, ctx) => [1, 2].forEach((n) => ctx.disk.append("log", n)) },
    };
    expect(stepsOf(torn, { timeouts: 1, crashes: 1 })).toEqual([
      { timer: "write", node: "n1" },
      { crash: "n1", keeps: 1 },
    ]);
  });

  test("a retry finds a write that is applied twice", () => {
    const adder = defineProtocol<{ total: number }>({
      name: "adder",
      model: "counter",
      promises: { linearizable: true },
      boot: () => ({ total: 0 }),
      onMessage: {},
      onRequest: {
        read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: state.total }),
        increment(state, request, ctx) {
          state.total += 1;
          ctx.reply(request, { type: "ok" });
        },
      },
    });
    expect(stepsOf(adder, {}, { nodes: 1 })).toBe("pass");
    expect(stepsOf(adder, { retries: 1 }, { nodes: 1 })).toContainEqual({ retry: expect.any(String), to: "n1" });
  });

  test("a handler that throws is a violation", () => {
    const thrower = { ...secondFirst, onMessage: { Number: () => JSON.parse("{") } };
    expect(explore({ version: 1, protocol: thrower }).counterexample!.failures[0]!.detail).toMatch(
      /n2's onMessage\.Number threw/,
    );
  });
});

test("automatic bounds report the same counts as a search that is given them", () => {
  const protocol = listener(() => false);
  const { searches, automaticBounds, tooLarge } = explore({ version: 1, protocol, nodes: 2 });
  expect([automaticBounds, tooLarge]).toEqual([true, []]);
  // It has no timers, so `timeouts` is raised without a new search.
  expect(searches[0]!.bounds).toMatchObject({ timeouts: 4, crashes: 2, duplicates: 1 });
  expect(explore({ version: 1, protocol, nodes: 2, explore: searches[0]!.bounds }).searches).toEqual(searches);
});

test("an automatic raise that is too large is tried once without faults, and not raised again", () => {
  const plan = new BoundsPlan(setupOf(parse("version: 1\nprotocol: abd", { ...protocols.abd!, explore: {} })));
  const none = { operations: 0, timeouts: 0, crashes: 0, drops: 0, duplicates: 0, retries: 0 };
  const finished = plan.next(plan.first)!;
  const raised = plan.next(finished)!;
  expect(raised).toEqual({ ...none, operations: 2, timeouts: 1 });
  expect(plan.giveUp(raised, true)).toBeUndefined();
  expect(plan.giveUp(raised, false)).toEqual({ ...none, operations: 2 });
  for (let next = plan.next(finished); next !== undefined; next = plan.next(next)) expect(next.operations).toBe(1);
});

describe("no pass without a complete check", () => {
  test("a search that reaches its limit is unknown, and names the field that keeps growing", () => {
    const echo = {
      ...listener(
        () => false,
        () => [1],
      ),
      onMessage: {
        Number: (state: any, m: any, from: string, ctx: Ctx<any>) => (state.got.push(0), ctx.send(from, m)),
      },
    };
    const { verdict, reason, variety, searches } = explore(
      { version: 1, protocol: echo, explore: { crashes: 0 } },
      { states: 200 },
    );
    expect([verdict, reason]).toEqual(["unknown", "the search stopped because it reached the limit of 200 states"]);
    expect(variety![0]!.what).toBe("field got");
    expect(searches).toMatchObject([{ isComplete: false }]);
  });

  test("bounds within which no operation can succeed are unknown", () => {
    expect(explore({ version: 1, protocol: "raft", explore: { timeouts: 0 } })).toMatchObject({
      verdict: "unknown",
      reason: expect.stringMatching(/^no operation can succeed/),
    });
  });

  test("a protocol without invariants or operations is unknown", () => {
    expect(explore({ version: 1, protocol: { ...oneVote, invariants: [] } })).toMatchObject({
      verdict: "unknown",
      reason: expect.stringMatching(/^there was nothing to check/),
    });
  });

  test("a violation that the simulator does not confirm is unknown", () => {
    let calls = 0;
    expect(explore({ version: 1, protocol: listener(() => (calls += 1) === 1) })).toMatchObject({
      verdict: "unknown",
      reason: expect.stringMatching(/outside its state/),
    });
  });
});

describe("refusals", () => {
  test.each([
    [
      { protocol: "raft", options: { reads: "lease" } },
      /depends on clocks.*`(heardLeaderAt|leaseRounds)` depends on ctx\.now/,
    ],
    [{ protocol: "quorum-store" }, /depends on clocks/],
    [
      {
        protocol: listener(
          () => false,
          (ctx) => [ctx.now],
        ),
      },
      /when n1 boots, what it does depends on ctx\.now/,
    ],
    [{ protocol: "crdt-g-counter" }, /depends on clocks/],
    [{ protocol: { ...protocols["crdt-g-counter"]!, explore: {} } }, /ctx\.pick have too many results/],
    [{ protocol: "lww-register" }, /ctx\.pick have too many results/],
    [{ protocol: "raft", nodes: 10 }, /at most 9 nodes/],
    [{ protocol: "raft", explore: { crashes: 51 } }, /50/],
    [{ protocol: { ...oneVote, explore: { bounds: { timeout: 1 } } } }, /unknown bound `timeout`/],
    [{ protocol: { ...oneVote, explore: { symmetry: true } } }, /`symmetric`/],
  ])("%#", (scenario, message) => {
    expect(() => explore(scenario as any)).toThrow(message);
  });

  test("with stopped clocks, a protocol that reads them is explored, and the result says so", () => {
    const protocol = listener(
      (got) => got[0]! > 0,
      (ctx) => [ctx.now],
    );
    expect(explore({ version: 1, protocol, explore: { clocks: "stopped" } })).toMatchObject({
      verdict: "pass",
      clocks: "stopped",
    });
  });
});

describe("a schedule that is written by hand", () => {
  const scheduled = (schedule: object[], rest: object = {}) =>
    run({ version: 1, protocol: oneVote, schedule, ...rest });

  test("skips the steps that are not possible, with a warning", () => {
    const { warnings } = scheduled([{ timer: "stand", node: "n1" }, { deliver: "Yes", ...link }, { sync: "n3" }]);
    expect(warnings).toEqual([
      expect.stringMatching(/^step 2 of the schedule was not possible, so it and 1 later step were skipped/),
    ]);
  });

  test.each([
    [[{ crash: "n4" }], {}, /there is no node `n4`/],
    [[{ deliver: "Ask", from: "n1" }], {}, /a step with `deliver` needs `to`/],
    [[{ sync: "n1", nth: 2 }], {}, /`nth` cannot be used with `sync`/],
    [[{ sync: "n1" }], { faults: [{ at: "1s", crash: "n1" }] }, /`faults` cannot be used with `schedule`/],
    [[{ sync: "n1" }], { duration: "1ms" }, /needs a `duration` of at least 2ms/],
  ])("is checked: %j", (schedule, rest, message) => {
    expect(() => scheduled(schedule, rest)).toThrow(message);
  });
});
