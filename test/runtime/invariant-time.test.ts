/** Invariants that read the time. The expected times follow from the scenarios' faults and the protocol's constants. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { assertProperty, defineInvariant, defineProtocol, ms, run, type Invariant } from "../../sim/index.ts";
import { slow } from "../cases.ts";
import { emptyFolder, splitbrain } from "../cli/cli.ts";

afterEach(() => void vi.restoreAllMocks());

interface Turn {
  /** By the node's own clock. 0 while it is not the node's turn. */
  until: number;
}

/** n1 has the first second, and n2 the third. Each ends its turn by a timer. */
const turns = defineProtocol<Turn, never, "begin" | "end">({
  name: "turns",
  boot: () => ({ until: 0 }),
  onStart: (_, ctx) => ctx.setTimer("begin", ctx.self === "n1" ? ms(1) : ms(2_000)),
  onTimer: {
    begin(state, ctx) {
      state.until = ctx.now + ms(1_000);
      ctx.setTimer("end", ms(1_000));
    },
    end(state) {
      state.until = 0;
    },
  },
  onMessage: {},
  onRequest: {},
});

const oneTurn = defineInvariant<Turn>(
  "one turn",
  (_, { up, clockOf }) => up.filter((node) => clockOf(node) < node.until).length <= 1,
);
const endsInTime = defineInvariant<Turn>(
  "ends in time",
  (node, { clockOf, isPaused }) => node.until === 0 || isPaused(node) || clockOf(node) < node.until,
);

function violationsOf(invariant: Invariant, faults: object[]) {
  const scenario = { version: 2, protocol: turns, nodes: 2, duration: "5s", faults };
  return run(scenario as never, { invariants: [invariant] }).violations;
}

const PAUSE = { at: "500ms", for: "3s", pause: "n1" };

test("a paused node whose turn has expired is harmless", () => {
  expect(violationsOf(oneTurn, [PAUSE])).toEqual([]);
});

test("a clock jump is checked although no handler runs, and the failure shows the clocks", () => {
  const jump = { at: "2500ms", for: "1ms", skew: { nodes: "n1", by: "-2s" } };
  const [violation] = violationsOf(oneTurn, [PAUSE, jump]);
  expect(violation!.atNs).toBe(ms(2_500));
  expect(violation!.message).toContain(
    "n2 has until 3s; now is 2.5s; n1's clock shows 500ms (2s behind), and it is paused; n2's clock shows 2.5s",
  );
});

test("clocks that one fault moves jump together", () => {
  const agree = defineInvariant<Turn>("agree", (node, { up, clockOf }) =>
    up.every((other) => clockOf(other) === clockOf(node)),
  );
  expect(violationsOf(agree, [{ at: "1s", for: "1s", skew: { nodes: "all", by: "1h" } }])).toEqual([]);
  expect(violationsOf(agree, [{ at: "1s", for: "1s", skew: { nodes: "n2", by: "1h" } }])).toHaveLength(1);
});

test("a node may end its turn at the instant of the expiry, or of the end of a pause", () => {
  expect(violationsOf(endsInTime, [])).toEqual([]);
  expect(violationsOf(endsInTime, [PAUSE])).toEqual([]);
});

test("a violation that only time causes is found before the handler that ends it", () => {
  const isShort = defineInvariant<Turn>("short", (node, { now }) => node.until === 0 || now < node.until - ms(100));
  expect(violationsOf(isShort, []).map(({ atNs }) => atNs)).toEqual([ms(1_001) - 1]);
});

test("time alone does not evaluate a predicate again for a node whose result does not depend on it", () => {
  const evaluated: string[] = [];
  const counted = defineInvariant<Turn>("counted", (state, { node, clockOf }) => {
    evaluated.push(node);
    return state.until === 0 || clockOf(state) >= 0;
  });
  const ticking = {
    ...turns,
    onStart: (_: Turn, ctx: any) => ctx.self === "n1" && ctx.setTimer("begin", ms(10)),
    onTimer: {
      begin(state: Turn, ctx: any) {
        state.until = 1;
        ctx.setTimer("begin", ms(10));
      },
    },
  };
  run({ version: 2, protocol: ticking, nodes: 2, duration: "5s" } as never, { invariants: [counted] });

  // n1 has 500 handlers, and n2 only boots.
  expect(evaluated.filter((node) => node === "n1").length).toBeGreaterThan(500);
  expect(evaluated.filter((node) => node === "n2").length).toBeLessThan(20);
});

test("a node's predicate reads the time again after another node has changed", () => {
  // n2's result first depends on the time when n1's turn begins, at 1 ms.
  const early = defineInvariant<Turn>("early", (node, { up, clockOf }) => {
    if (node.until > 0) return clockOf(node) >= 0;
    return up.every((other) => other.until === 0) || clockOf(node) < ms(500);
  });
  expect(violationsOf(early, []).map(({ atNs, nodes }) => [atNs, nodes])).toEqual([[ms(1_001) - 1, ["n2"]]]);
});

test("an invariant with hooks reads the time through its view", () => {
  const early: Invariant<Turn> = {
    name: "early",
    summary: "",
    begin: () => undefined,
    onChange: (_, node, view) =>
      view.time().clockOf(node) > ms(9_000) ? { message: "late", nodes: [node] } : undefined,
  };
  const [violation] = violationsOf(early, [{ at: "4s", for: "1ms", skew: { nodes: "n2", by: "6s" } }]);
  expect(violation!.message).toBe("late; now is 4s; n2's clock shows 10s (6s ahead)");
});

test("`clockOf` refuses what is not a node's state", () => {
  const wrong = defineInvariant<Turn>("wrong", (_, { clockOf }) => clockOf("n1" as never) >= 0);
  expect(violationsOf(wrong, [])[0]!.message).toContain("take a node's state");
});

test("a property says that its untimed walks skipped the invariant", slow, async () => {
  vi.spyOn(console, "warn").mockReturnValue();
  const invariants = [defineInvariant("term", (node, { now }) => now >= 0 && node.term >= 0)];
  const { notTested } = await assertProperty("raft", { invariants, runs: 1, search: "basic", walks: true });
  expect(notTested).toContainEqual(expect.stringMatching(/skipped term in the walks .*, because it reads the time/));
});

test("explore gives no verdict on such an invariant", async () => {
  const folder = emptyFolder();
  const invariant = "{ name: 'timed', summary: '', begin() {}, onChange: (_, node, view) => void view.time().now }";
  const handlers = "onStart: (_, ctx) => ctx.setTimer('t', 1e6), onTimer: { t(state) { state.fired = true; } }";
  const protocol = `{ name: 'p', boot: () => ({ fired: false }), ${handlers}, onMessage: {}, onRequest: {}, invariants: [${invariant}] }`;
  writeFileSync(join(folder, "p.mjs"), `export default ${protocol};`);

  const { code, stdout } = await splitbrain(["explore", "./p.mjs"], { cwd: folder });
  expect(code).toBe(3);
  expect(stdout.replace(/\s+/g, " ")).toContain("“timed” reads the time, which explore does not have");
});
