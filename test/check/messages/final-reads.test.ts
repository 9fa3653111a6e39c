// @module-tag core
/** A log's `poll` may return the whole log or a batch. Final reads must tell a lost message from one not yet polled. */
import { describe, expect, test } from "vitest";
import { defineProtocol, run } from "../../../sim/index.ts";

type Pairs = [offset: number, value: unknown][];

interface Consumer {
  /** Whose position a poll continues from. Without it, every poll starts at the beginning. */
  readonly positionOf?: (client: string) => string;
  readonly limit?: number;
  /** How many messages of the previous batch are delivered again. */
  readonly overlap?: number;
}

const perClient = (client: string): string => client;
const consumers: [string, Consumer][] = [
  ["the whole log", {}],
  ["everything since the client's previous poll", { positionOf: perClient }],
  ["three messages at a time", { positionOf: perClient, limit: 3 }],
  ["one message at a time to a consumer group", { positionOf: () => "group", limit: 1 }],
];

/** `kept` is the number of messages that each log stores. It acknowledges the rest and drops them. */
function delivered({ positionOf, limit = Infinity, overlap = 0 }: Consumer, kept = Infinity, settings: object = {}) {
  const protocol = defineProtocol<{ logs: Record<string, unknown[]>; positions: Record<string, number> }, any>({
    name: "log",
    model: "kafka",
    boot: () => ({ logs: {}, positions: {} }),
    onMessage: {},
    onRequest: {
      send(state, request, ctx) {
        const log = [...(state.logs[request.key] ?? []), request.value];
        state.logs = { ...state.logs, [request.key]: log };
        ctx.reply(request, { type: "ok", value: log.length + 999 });
      },
      poll(state, request, ctx) {
        const name = `${positionOf?.(request.client)} ${request.key}`;
        const from = positionOf === undefined ? 0 : Math.max(0, (state.positions[name] ?? 0) - overlap);
        const pairs: Pairs = (state.logs[request.key] ?? []).slice(0, kept).map((value, at) => [at + 1000, value]);
        const batch = pairs.slice(from, from + limit);
        state.positions = { ...state.positions, [name]: from + batch.length };
        ctx.reply(request, { type: "ok", value: batch as any });
      },
    },
  });
  const operations = { send: 9, poll: 1 };
  const workload = { rate: "100/s", keys: { count: 2 }, operations, until: "1s", final: { after: "100ms" } };
  const { expectations } = run({
    version: 1,
    protocol,
    nodes: 1,
    duration: "3s",
    workload,
    expect: { delivered: true },
    ...settings,
  });
  return expectations.find(({ name }) => name === "delivered")!;
}

describe.each(consumers)("a poll that returns %s", (_, consumer) => {
  test("passes if the log keeps every message", () => {
    expect(delivered(consumer).verdict).toBe("pass");
  });

  test("fails if the log drops its tail", () => {
    expect(delivered(consumer, 20)).toMatchObject({ verdict: "fail", detail: expect.stringMatching(/^Unseen: /) });
  });
});

test("a consumer group that redelivers messages has lost none", () => {
  expect(delivered({ positionOf: () => "group", limit: 3, overlap: 1 }).verdict).toBe("pass");
});

test("the verdict is unknown if the run ends before the final reads reach the end of the log", () => {
  expect(delivered({ positionOf: perClient, limit: 1 }, Infinity, { duration: "1120ms" }).verdict).toBe("unknown");
});
