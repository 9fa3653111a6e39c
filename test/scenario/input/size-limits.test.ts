import { expect, test } from "vitest";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import { bundledContext } from "../bundled.ts";

const load = (text: string) => parseScenario(`version: 2\nprotocol: raft\n${text}`, bundledContext);

test("brackets in strings and comments are no nesting", () => {
  const steps = ['"[1, 2)"', "'{'", "x"].map(
    (value) => `    - { at: 1s, client: c1, write: k, value: ${value} } # [\n`,
  );
  expect(load(`workload:\n  script:\n${steps.join("").repeat(110)}`).world.workload.script).toHaveLength(330);
});

test("closing brackets in strings hide no nesting", () => {
  expect(() => load(`name: ${'["]", '.repeat(20_000)}`)).toThrow("nested too deeply");
});

test("bursts count towards the limit on operations", () => {
  const bursts = (rate: string) =>
    `duration: 10s\nworkload: { rate: 10/s, from: 0s, bursts: { every: 1s, for: 500ms, rate: ${rate} } }`;
  // Nine bursts of half a second, and 5.5 seconds at the usual rate.
  expect(() => load(bursts("4000000/s"))).toThrow("18,000,055 operations");
  expect(() => load(bursts("2000000/s"))).not.toThrow();
});
