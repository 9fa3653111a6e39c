/** What a protocol says that nobody would read, and handlers that are not over when they return. */
import { describe, expect, it } from "vitest";
import { defineProtocol, InputError, run, type Protocol, type Request } from "../../sim/index.ts";

const answer = (_: unknown, request: Request, ctx: any): void => ctx.reply(request, { type: "ok", value: null });
const bounds = { name: "bounds", summary: "", begin: () => null, onChange: () => undefined };

const withParts = (parts: object): Protocol =>
  defineProtocol({
    name: "mine",
    model: "kv",
    boot: () => ({ last: 0 }),
    rules: { merge: Math.max },
    onMessage: {},
    onRequest: { read: answer },
    ...parts,
  } as Protocol);

function refusal(parts: object): string {
  try {
    return run({ version: 1, protocol: withParts(parts), nodes: 2, duration: "500ms" }).verdict;
  } catch (error) {
    return error instanceof InputError
      ? error.diagnostics.map(({ message }) => message).join("; ")
      : `${(error as Error).name}: ${(error as Error).message}`;
  }
}

describe("a part that nobody reads", () => {
  it.each([
    [{ invariant: [bounds] }, "the protocol has an unknown field `invariant`, did you mean `invariants`?"],
    [
      { invariants: [{ ...bounds, onchange: () => undefined }] },
      "the invariant bounds has an unknown field `onchange`, did you mean `onChange`?",
    ],
    [
      { client: { onreply: () => null } },
      "the protocol's `client` has an unknown field `onreply`, did you mean `onReply`?",
    ],
    [
      { mutants: { wrong: { summary: "", rule: { merge: Math.min } } } },
      "the mutant wrong has an unknown field `rule`, did you mean `rules`?",
    ],
    [
      { mutants: { wrong: { summary: "", rules: { merg: Math.min } } } },
      "`rules` of the mutant wrong has an unknown field `merg`, did you mean `merge`?",
    ],
    [
      { promises: { linearisable: true } },
      "in the protocol's `promises`: unknown expectation or metric `linearisable`, did you mean `linearizable`?",
    ],
    [{ boot: undefined, bot: () => ({}) }, "the protocol has no `boot`; it has `bot`"],
  ])("is a mistake where it has nearly the name of another: %#", (parts, message) => {
    expect(refusal(parts)).toBe(message);
  });

  it("is a warning where it has not", () => {
    const { verdict, warnings } = run({ version: 1, protocol: withParts({ flavour: "sweet" }), duration: "500ms" });
    expect([verdict, warnings]).toEqual(["pass", ["the protocol has an unknown field `flavour`, which is ignored"]]);
  });
});

describe("how a protocol is drawn", () => {
  it.each([
    [{ replica: { field: "last" } }, "the protocol's `drawn` has an unknown field `replica`, did you mean `replicas`?"],
    [
      { replicas: { field: "last", versoin: "stamp" } },
      "`replicas` in the protocol's `drawn` has an unknown field `versoin`, did you mean `version`?",
    ],
    [{ log: { safe: "last" } }, "the protocol's `drawn.log` has no `field`"],
    [{ log: "last" }, "the protocol's `drawn.log` is invalid"],
    [{ queue: { field: "last", until: 7 } }, "the protocol's `drawn.queue.until` is invalid"],
    [
      { log: { field: "lats" } },
      "`drawn.log.field` refers to the field `lats`, which no node has, did you mean `last`?",
    ],
    [{ queue: { field: "jobs" } }, "`drawn.queue.field` refers to the field `jobs`, which no node has"],
    [
      { log: { field: "last", safe: "lst" } },
      "`drawn.log.safe` refers to the field `lst`, which no node has, did you mean `last`?",
    ],
    [{ log: { field: "last", readers: "offsets" } }, "pass"],
  ])("is told where it is wrong: %j", (drawn, message) => {
    // As often as it is run.
    expect([refusal({ drawn }), refusal({ drawn })]).toEqual([message, message]);
  });
});

it("a part of what is drawn that no copy has is told when the run is over", () => {
  const write = (state: { items: Record<string, unknown> }, request: Request, ctx: any): void => {
    state.items[request.key] = Object.freeze({ value: request.value, stamp: ctx.now });
    ctx.reply(request, { type: "ok" });
  };
  const protocol = withParts({
    boot: () => ({ items: {} }),
    onRequest: { write },
    drawn: { replicas: { field: "items", value: "value", version: "stmap" } },
  });
  expect(
    run({ version: 1, protocol, nodes: 1, duration: "500ms", workload: { rate: "50/s", operations: { write: 1 } } })
      .warnings,
  ).toEqual([
    "`drawn.replicas.version` refers to the field `stmap`, which no item in `items` has, did you mean `stamp`?",
  ]);
});

describe("a handler that goes on after it has returned", () => {
  const nothing: unknown = null;
  const later = async (state: { last: number }): Promise<void> => {
    await nothing;
    state.last += 1;
  };
  let kept: { send(to: string, message: object): void } | undefined;
  it.each([
    [{ onRequest: { read: later } }, "`onRequest.read` is async, but handlers must be synchronous"],
    [{ onRequest: { *read() {} } }, "`onRequest.read` is a generator, but handlers must run to completion when called"],
    [
      { invariants: [{ ...bounds, onChange: later }] },
      "`invariants.0.onChange` is async, but handlers must be synchronous",
    ],
    [
      { onRequest: { read: (state: { last: number }) => later(state) } },
      /^ForbiddenError: a promise .* \(in onRequest\.read\)$/,
    ],
    [
      { onRequest: { read: () => void Promise.resolve().then(() => undefined) } },
      /^ForbiddenError: a promise .* \(in onRequest\.read\)$/,
    ],
    [
      {
        onStart: (_: unknown, ctx: typeof kept) =>
          kept === undefined ? (kept = ctx) : kept.send("n1", { type: "hello" }),
      },
      /^ForbiddenError: ctx\.send after its handler has returned .* \(in boot\)$/,
    ],
  ])("is a mistake that names it: %#", (parts, message) => {
    expect(refusal(parts)).toMatch(message);
  });

  it("meets a state that changes no more, where nobody could see it go on", () => {
    let seen: { last: number } | undefined;
    run({
      version: 1,
      protocol: withParts({ onStart: (state: { last: number }) => void (seen = state) }),
      nodes: 1,
      duration: "500ms",
    });
    expect(() => ((seen as { last: number }).last += 1)).toThrow(TypeError);
  });
});

it("a handler that throws is told by file and line", () => {
  const { violations } = run({
    version: 1,
    protocol: withParts({
      onRequest: {
        read: () => {
          throw new Error("no");
        },
      },
    }),
    nodes: 1,
    duration: "500ms",
  });
  expect(violations[0]?.message).toMatch(/^n1's onRequest\.read threw Error: no \(protocol-parts\.test\.ts:\d+\)$/);
});
