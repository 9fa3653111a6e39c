/** What making a failure smaller must keep: which failures are the same, and how small a cluster may become. */
import { describe, expect, it } from "vitest";
import { failuresOf } from "../../../sim/campaign/hunt/failures.ts";
import type { Failure } from "../../../sim/campaign/jobs/job.ts";
import type { RunResult } from "../../../sim/result/result.ts";
import { leastNodes } from "../../../sim/campaign/hunt/least-nodes.ts";
import { isSameFailure } from "../../../sim/campaign/shrink/shrink.ts";
import { protocols } from "../../../protocols/index.ts";
import { defineProtocol, scenarios, type Protocol, type Request } from "../../../sim/index.ts";
import fc from "fast-check";

const converged = (symptom: string, detail: string): Failure =>
  failuresOf(
    { expectations: [{ name: "converged", verdict: "fail", symptom, detail }] } as unknown as RunResult,
    {},
  )[0]!;
const violated = (invariant: string, message: string): Failure =>
  failuresOf(
    {
      expectations: [{ name: "invariants", verdict: "fail" }],
      violations: [{ invariant, message }],
    } as unknown as RunResult,
    {},
  )[0]!;

describe("the same failure", () => {
  it("of an expectation has the same symptom, whatever its wording", () => {
    expect(isSameFailure(converged("diverged", "One sentence."), converged("diverged", "Another."))).toBe(true);
    expect(isSameFailure(converged("diverged", "One sentence."), converged("down", "One sentence."))).toBe(false);
  });

  it.each([
    ["events-have-rows", "Event e7 was applied 2 times.", "Event e12 was applied 3 times, by n2.", true],
    ["events-have-rows", "Event e7 was applied 2 times.", "Row e7 has no event any more.", false],
    ["handlers return", "onTimer threw Error: no 3 (a.ts:4)", "onTimer threw Error: no 5 (b.ts:4)", true],
    ["handlers return", "onTimer threw Error: no entry", "onTimer threw Error: no leader", false],
  ])("of %s starts with the same words: %s / %s", (name, one, other, expected) => {
    expect(isSameFailure(violated(name, one), violated(name, other))).toBe(expected);
  });
});

describe("the smallest cluster that a protocol works in", () => {
  /** Its first node asks the third before it answers. */
  const chained: Protocol = defineProtocol({
    name: "chained",
    model: "kv",
    boot: () => ({}),
    onMessage: {
      Ask: (_: unknown, { request }: { request: Request }, __: string, ctx: any) =>
        ctx.reply(request, { type: "ok", value: null }),
    },
    onRequest: { read: (_: unknown, request: Request, ctx: any) => ctx.send(ctx.nodes[2], { type: "Ask", request }) },
  } as unknown as Protocol);
  const mute: Protocol = defineProtocol({ ...chained, name: "mute", onRequest: { read: () => undefined } } as Protocol);

  it("is where nothing throws and somebody is served; where there is none, any is as good", () => {
    expect([leastNodes(protocols["raft"] as Protocol, 5), leastNodes(chained, 5), leastNodes(mute, 5)]).toEqual([
      1, 3, 1,
    ]);
  });

  it("is what drawn scenarios have at least, unless they are to have fewer", () => {
    const sizes = (nodes?: readonly number[]): number =>
      Math.min(
        ...fc
          .sample(scenarios(chained, nodes === undefined ? {} : { nodes }), { numRuns: 60, seed: 1 })
          .map((scenario) => scenario.nodes),
      );
    expect([sizes(), sizes([2, 3])]).toEqual([3, 2]);
  });
});
