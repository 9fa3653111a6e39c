/** What a run's verdict rests on, for a register on one node that answers as each test says. */
import { describe, expect, it } from "vitest";
import { defineProtocol, run, type Protocol, type Request, type ScenarioObject } from "../../sim/index.ts";

type Handler = Protocol["onRequest"][string];
const answer: Handler = (state, request: Request, ctx) => ctx.reply(request, { type: "ok", value: state.count });

const serving = (read: Handler, others: Partial<Protocol> = {}): Protocol =>
  defineProtocol<{ count: number }>({
    name: "counted",
    model: "kv",
    boot: () => ({ count: 0 }),
    onMessage: {},
    onRequest: { read },
    replicated: ({ count }) => count,
    ...others,
  } as Protocol);

function verdictOf(protocol: Protocol, scenario: Partial<ScenarioObject> = {}): [verdict: string, ...why: string[]] {
  const {
    verdict,
    expectations,
    notAsked = [],
  } = run({ version: 1, protocol, nodes: 1, duration: "2s", workload: { rate: "20/s" }, ...scenario });
  return [
    verdict,
    ...expectations.map((one) => `${one.name} ${one.verdict}`),
    ...notAsked.map(({ name }) => `${name} not asked`),
  ];
}

describe("a run in which nobody was served", () => {
  it.each([
    ["is not answered", () => undefined, {}, ["unknown", "invariants pass", "answers unknown"]],
    [
      "is refused everything",
      (_: unknown, request: Request, ctx: any) => ctx.reply(request, { type: "fail", error: "no" }),
      {},
      ["unknown", "invariants pass", "answers unknown"],
    ],
    [
      "is sent away for ever",
      (_: unknown, request: Request, ctx: any) => ctx.reply(request, { type: "redirect" }),
      {},
      ["unknown", "invariants pass", "answers unknown"],
    ],
    [
      "asks for nothing",
      answer,
      { workload: { from: "1900ms", rate: "1/s" } },
      ["unknown", "invariants pass", "answers unknown"],
    ],
    [
      "is not answered, as expected",
      () => undefined,
      { expect: { availability: "== 0%" } },
      ["pass", "invariants pass", "availability pass"],
    ],
    [
      "is not answered once, where only invariants are expected",
      () => undefined,
      { workload: { script: [{ at: "0s", client: "c1", read: "x" }] }, expect: { invariants: true } },
      ["unknown", "invariants pass", "answers unknown"],
    ],
    [
      "is not answered once, in a saved failure with a fault",
      () => undefined,
      {
        workload: { script: [{ at: "0s", client: "c1", read: "x" }] },
        faults: [{ at: "0s", for: "500ms", pause: "n1" }],
        expect: { invariants: true },
        writtenBy: "0.20.0",
      },
      ["pass", "invariants pass"],
    ],
    [
      "is never answered, where only invariants are expected",
      () => undefined,
      { workload: { rate: "20/s", clients: 5 }, expect: { invariants: true } },
      ["unknown", "invariants pass", "answers unknown"],
    ],
    ["is not there", answer, { workload: { clients: 0 } }, ["pass", "invariants pass"]],
  ] as const)("whose client %s", (_, read, scenario, expected) => {
    expect(verdictOf(serving(read as Handler), scenario as Partial<ScenarioObject>)).toEqual(expected);
  });
});

describe("what a protocol promises", () => {
  const promises = { linearizable: true, converged: { within: "1s" }, progress: { within: "1s" } };
  const diverging = { boot: ({ self }: any) => ({ count: 0, self }), replicated: ({ self }: any) => self };

  it("decides unless the scenario turns it off, as far as the run has room for it", () => {
    const wrong: Handler = (state, request: Request, ctx) =>
      ctx.reply(request, { type: "ok", value: (state.count += 1) });
    expect(verdictOf(serving(answer, { promises, boot: () => ({ count: null }) }))).toEqual([
      "pass",
      "invariants pass",
      "linearizable pass",
      "progress pass",
      "converged not asked",
    ]);
    expect(verdictOf(serving(wrong, { promises }), { workload: { until: "500ms" } })).toEqual([
      "fail",
      "invariants pass",
      "linearizable fail",
      "progress pass",
      "converged not asked",
    ]);
    expect(verdictOf(serving(wrong, { promises }), { expect: { invariants: true } })).toContain("linearizable fail");
    expect(verdictOf(serving(wrong, { promises }), { guarantees: "off" })).toEqual(["pass", "invariants pass"]);
  });

  it("leaves the verdict open where none of it could be asked", () => {
    const cut = { faults: [{ at: "1s", isolate: "n1" }], nodes: 2 };
    expect(verdictOf(serving(answer, { ...diverging, promises: { converged: true } }), cut)).toEqual([
      "unknown",
      "invariants pass",
      "promises unknown",
      "converged not asked",
    ]);
    // Each node answers alone, so progress holds under the lasting fault, and counts as checked.
    expect(verdictOf(serving(answer, { promises: { progress: true } }), cut)).toEqual([
      "pass",
      "invariants pass",
      "progress pass",
    ]);
  });

  it("has as much more time as the protocol's own times are longer", () => {
    const options = { patience: { type: "duration", default: 1_000_000_000 } } as const;
    const promised = serving(answer, { ...diverging, options, promises: { converged: { within: "400ms" } } });
    const failsAfterEnd = (patience: string): boolean => {
      const workload = { until: "1s" };
      const result = run({ protocol: promised, nodes: 2, duration: "2s", workload, options: { patience } });
      expect(result.verdict).toBe("fail");
      return result.evidenceSettings !== undefined;
    };
    expect([failsAfterEnd("1s"), failsAfterEnd("6s")]).toEqual([false, true]);
  });
});
