/** The sibling store's `delete` is opt-in. A variant's own operation of that name is not. */
import { expect, test } from "vitest";
import { protocols, run } from "../../../sim/index.ts";

const base = protocols["quorum-store-siblings"]!;

function hasDeletes(handler: (typeof base.onRequest)[string]): boolean {
  const protocol = { ...base, name: "mine", onRequest: { ...base.onRequest, delete: handler } };
  return "latency.delete.p50Ns" in run({ version: 1, duration: "1s", expect: { invariants: true }, protocol }).metrics;
}

test("the default workload has a variant's own `delete`, but not the bundled one or a wrapper of it", () => {
  expect(hasDeletes((_, request, ctx) => ctx.reply(request, { type: "ok" }))).toBe(true);
  expect(hasDeletes(base.onRequest["delete"]!)).toBe(false);
  expect(hasDeletes((state, request, ctx) => base.onRequest["delete"]!(state, request, ctx))).toBe(false);
});
