/** A node that joins does not run every part of its role, so its handlers must not assume their state. */
import { expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { run } from "../../sim/index.ts";

const cases = Object.entries(protocols).flatMap(([protocol, { roles = {} }]) =>
  Object.entries(roles).map(([role, { atLeast = 1, count = atLeast }]) => ({ protocol, join: `${role}-${count + 1}` })),
);

test.each(cases)("$join joins $protocol without violating an invariant", ({ protocol, join }) => {
  const scenario = { version: 1, protocol, duration: "3s", workload: { rate: "5/s" }, faults: [{ at: "1s", join }] };
  const { expectations } = run({ ...scenario, expect: { invariants: true }, guarantees: "off" } as never);
  expect(expectations.filter(({ verdict }) => verdict === "fail").map(({ detail }) => detail)).toEqual([]);
});
