/** A complete search that exercised too little is no pass. */
import { expect, test } from "vitest";
import { explore, ms } from "../../sim/library.ts";

const invariant = (isBad: (view: any) => boolean = () => false) => ({
  name: "fine",
  summary: "",
  begin: () => null,
  onChange: (_: null, node: string, view: any) => (isBad(view) ? { message: "bad", nodes: [node] } : undefined),
});
const base = { name: "tiny", boot: () => ({ count: 0 }), onMessage: {}, onRequest: {}, invariants: [invariant()] };
const explored = (protocol: object, bounds: object, nodes = 2) =>
  explore({ version: 1, protocol: { ...base, ...protocol } as any, nodes, explore: bounds });

const chained = {
  onStart: (_: any, ctx: any) => ctx.self === "n1" && ctx.setTimer("first", ms(1)),
  onTimer: {
    first: (_: any, ctx: any) => ctx.setTimer("second", ms(1)),
    second: (state: any, ctx: any) => ((state.count += 1), ctx.send("n2", { type: "Hi" })),
  },
  onMessage: { Hi() {} },
};

test("a timer that cannot fire makes the result unknown, or is a warning if the user set the bound", () => {
  expect(explored(chained, { crashes: 1 })).toMatchObject({
    verdict: "unknown",
    reason: expect.stringMatching(/timer `first` was set but could never fire.*--timeouts 1/),
  });
  expect(explored(chained, { timeouts: 1 })).toMatchObject({
    verdict: "pass",
    warnings: [expect.stringMatching(/timer `second`/), expect.stringMatching(/^no message arrived/)],
  });
  const { verdict, warnings } = explored(chained, { timeouts: 2 });
  expect([verdict, warnings]).toEqual(["pass", undefined]);
});

test("a protocol whose messages never arrive is unknown", () => {
  expect(explored({ onMessage: { Hi() {} } }, { timeouts: 3 }).reason).toMatch(/^no message arrived/);
});

test("a single operation is a warning if the user asked for it", () => {
  const read = (_: any, request: any, ctx: any) => ctx.reply(request, { type: "ok", value: null });
  const serving = { model: "kv", onRequest: { read } };
  expect(explored(serving, { operations: 1 })).toMatchObject({
    verdict: "pass",
    warnings: [expect.stringMatching(/^no two operations overlapped/)],
  });
  expect(explored(serving, { operations: 2 }).warnings).toBeUndefined();
});

test("with crashes, an invariant that a node's downtime can violate is unknown", () => {
  const needsN2 = { ...chained, invariants: [invariant((view) => view.shown("n1").count > 0 && !view.isUp("n2"))] };
  expect(explored(needsN2, { timeouts: 2, crashes: 1 }).reason).toMatch(/“fine”.*view\.isUp/);
  expect(explored(needsN2, { timeouts: 2 }).verdict).toBe("pass");
  const skipsN2 = { ...chained, invariants: [invariant((view) => view.isUp("n2") && view.shown("n2").count > 0)] };
  expect(explored(skipsN2, { timeouts: 2, crashes: 1 }).verdict).toBe("pass");
});

test("a state that boot shares between nodes is refused", () => {
  const [whole, list] = [{ count: 0 }, [] as number[]];
  expect(() => explored({ ...chained, boot: () => whole }, { timeouts: 2 })).toThrow(/`boot` returns/);
  const pushing = { ...chained, boot: () => ({ list }), onTimer: { first: (state: any) => state.list.push(1) } };
  expect(() => explored(pushing, { timeouts: 1 })).toThrow(/outside its state/);
});
