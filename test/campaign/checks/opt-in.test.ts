import fc from "fast-check";
import { expect, test } from "vitest";
import { protocols, scenarios } from "../../../sim/index.ts";
import { slow } from "../../cases.ts";

const sample = (protocol: any, options = {}) =>
  fc.sample(scenarios(protocol, options), { seed: 1, numRuns: 12 }).map((one) => ({ ...one, protocol: undefined }));

test("a new option changes the scenarios of a saved seed, unless it is marked optIn", () => {
  const register = protocols["lww-register"]!;
  const withOption = (optIn: boolean) => ({
    ...register,
    options: { ...register.options, extra: { type: "boolean", default: false, optIn } },
  });
  const before = sample(register);
  expect(sample(withOption(true))).toEqual(before);
  expect(sample(withOption(false))).not.toEqual(before);
});

test("a property varies Raft's optIn options only on request", slow, () => {
  const varied = (options: object) => sample("raft", options).flatMap((one) => Object.keys(one.options ?? {}));
  expect(varied({}).filter((name) => ["parallelSync", "preferredLeader"].includes(name))).toEqual([]);
  expect(varied({ options: { parallelSync: [true] } })).toContain("parallelSync");
  expect(varied({ tolerated: true })).toContain("parallelSync");
});
