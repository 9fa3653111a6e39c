/** Which guarantees remain when a whole site is lost. Unlike GentleRain, Cure keeps the other sites in step. */
import { expect, test } from "vitest";
import { run } from "../../../sim/index.ts";

const script = [
  { at: "500ms", client: "c1", write: "k1", value: 1 },
  { at: "3s", client: "c2", write: "k2", value: 2 },
];

/** The verdict on `converged`, or undefined if it was skipped. c1 writes in Asia, and c2 in Europe. */
function convergedAfter(dependencies: string, ...faults: object[]): string | undefined {
  const { expectations } = run({
    protocol: "causal-store",
    options: { dependencies },
    nodes: { eu: 2, us: 2, asia: 2 },
    duration: "8s",
    network: { zones: { "eu-us": "30ms", "us-asia": "80ms", "eu-asia": "100ms" } },
    workload: { clients: 2, at: { asia: 1, eu: 1 }, script },
    faults,
  } as never);
  return expectations.find(({ name }) => name === "converged")?.verdict;
}

const asiaIsLost = { at: "2s", crash: ["asia-1", "asia-2"] };

test.each(["vector", "explicit", "none"])("with %s, the other sites must converge", (dependencies) => {
  expect(convergedAfter(dependencies, asiaIsLost)).toBe("pass");
});

test("with one stable time they need not, because it stops", () => {
  expect(convergedAfter("scalar", asiaIsLost)).toBeUndefined();
});

test("they need not if only one of them received the lost site's write", () => {
  const blocked = { at: "400ms", block: { from: "asia-1", to: "us-1" } };
  expect(convergedAfter("explicit", blocked, asiaIsLost)).toBeUndefined();
});

test("they need not while a site lacks a partition", () => {
  expect(convergedAfter("vector", { at: "2s", crash: "asia-1" })).toBeUndefined();
});
