import { describe, expect, it } from "vitest";
import { run } from "../runs.ts";
import { HistoryLog } from "../../sim/run/logs.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import type { HistoryEvent } from "../../sim/check/history.ts";
import { check } from "../../sim/check/index.ts";
import { compareVersions, type Version } from "../../sim/check/version.ts";
import { type AnyProtocol, defineProtocol, type Value } from "../../sim/protocol.ts";
import type { TraceEvent } from "../../sim/trace/event.ts";
import { readTrace } from "../../sim/trace/decode.ts";
import { bundledContext } from "./bundled.ts";

const text = (protocol: string, rest = ""): string => `version: 1\nprotocol: ${protocol}\nnodes: 3\nseed: 4\nduration: 3s\nworkload: { clients: 3, rate: 100/s, keys: { count: 2 }, until: 2s }\n${rest}`;

/** Everything that was written, by version, as its protocol reports it: equal versions are of equal values. */
function valuesByVersion(history: readonly HistoryEvent[]): Map<string, unknown> {
  const values = new Map<string, unknown>();
  for (const { type, key, value, version } of history) {
    if (type !== "ok" || version === undefined) continue;
    const place = `${key} ${JSON.stringify(version)}`;
    if (values.has(place)) expect(values.get(place)).toEqual(value);
    values.set(place, value);
  }
  return values;
}

describe.each(["raft", "lww-register"])("the versions that %s reports", (protocol) => {
  const pieces: Uint8Array[] = [];
  const { history, result } = run(parseScenario(text(protocol), bundledContext), { write: (bytes) => void pieces.push(bytes) });

  it("stand at every operation that happened, one for each value, and not at its invocation", () => {
    const ended = history.filter(({ type }) => type === "ok");
    expect(ended.length).toBeGreaterThan(100);
    expect(ended.filter(({ version, value }) => version === undefined && value !== null)).toEqual([]);
    expect(history.filter(({ type, version }) => type === "invoke" && version !== undefined)).toEqual([]);
    expect(valuesByVersion(history).size).toBeGreaterThan(50);
  });

  it("grow with real time, where clocks are right: who wrote later has a larger one", () => {
    const writes = history.flatMap((event, at) => (event.f === "write" && event.type === "ok" ? [{ ...event, at, invoked: history.findLastIndex((other, before) => before < at && other.process === event.process && other.type === "invoke") }] : []));
    let pairs = 0;
    for (const a of writes) {
      for (const b of writes) {
        if (a.key !== b.key || a.at >= b.invoked) continue;
        pairs += 1;
        expect(compareVersions(a.version as Version, b.version as Version)).toBeLessThan(0);
      }
    }
    expect(pairs).toBeGreaterThan(100);
  });

  it("come back from the trace as they stand in the history", () => {
    const trace = readTrace(new Uint8Array(Buffer.concat(pieces)));
    const log = new HistoryLog(trace.header.nodes.length, trace.header.clients);
    trace.forEach(log);
    expect(log.events).toEqual(history);
  });

  it("are no part of the run: the digest and the sizes are those without them", () => {
    const whole = bundledContext.protocols(protocol) as AnyProtocol;
    const other = run(parseScenario(text(protocol), { ...bundledContext, protocols: () => silenced(whole) }));
    expect(other.history.filter(({ version }) => version !== undefined)).toEqual([]);
    expect([other.result.digest, other.result.metrics]).toEqual([result.digest, result.metrics]);
  });
});

type Handler = (...args: any[]) => unknown;

/** The protocol with replies that say no version, whichever handler gives them. */
function silenced(protocol: AnyProtocol): AnyProtocol {
  const wrapped = (handler: Handler): Handler => (...args) => handler(...args.map((arg: unknown) => (isContext(arg) ? withoutVersions(arg) : arg)));
  const all = (table: object = {}): any => Object.fromEntries(Object.entries(table).map(([name, handler]) => [name, wrapped(handler as Handler)]));
  return {
    ...protocol,
    onRequest: all(protocol.onRequest),
    onMessage: all(protocol.onMessage),
    onTimer: all(protocol.onTimer),
    ...(protocol.onSynced !== undefined && { onSynced: wrapped(protocol.onSynced.bind(protocol)) as AnyProtocol["onSynced"] }),
  };
}

const isContext = (arg: unknown): arg is { reply: Handler } => typeof arg === "object" && arg !== null && "reply" in arg && typeof arg.reply === "function";

function withoutVersions(ctx: { reply: Handler }): object {
  return new Proxy(ctx, {
    get(target, name) {
      if (name === "reply") return (request: unknown, { version: _, ...reply }: { version?: unknown }) => target.reply(request, reply);
      const value: unknown = Reflect.get(target, name, target);
      return typeof value === "function" ? value.bind(target) : value;
    },
  });
}

describe("a protocol of one's own", () => {
  /** Two values that every write offers to a reader in the wrong order: the version says so. */
  const backwards = defineProtocol<{ writes: number }>({
    name: "backwards",
    model: "kv",
    boot: () => ({ writes: 0 }),
    onMessage: {},
    onRequest: {
      write: (state, request, ctx) => void ctx.reply(request, { type: "ok", version: (state.writes += 1) }),
      read: (_, request, ctx) => ctx.reply(request, { type: "ok", value: null as Value, version: [0, 0] }),
    },
  });
  const kinds = new Set<string>();
  const watch = { takesAnnotations: false as const, event: ({ kind, data }: TraceEvent) => void (kind === "send" && JSON.stringify(data ?? null).includes("version") && kinds.add(kind)) };

  it("may report versions too, which nobody sends", () => {
    const { history } = run(parseScenario(text("backwards"), { ...bundledContext, protocols: () => backwards as unknown as AnyProtocol }), { sinks: [watch] });
    expect(history.filter(({ type, f }) => type === "ok" && f === "write").every(({ version }) => typeof version === "number")).toBe(true);
    expect([...kinds]).toEqual([]);
  });

  it("is judged by them: a store that goes back among writes that were open together fails, and the report says by what", () => {
    const script = ["{ at: 1s, client: c1, write: k1 }", "{ at: 1s, client: c2, write: k1 }", "{ at: 2s, client: c3, read: k1 }", "{ at: 2500ms, client: c3, read: k1 }"];
    // Both writes are answered late, and the reads see first the one of the greater version, then the other.
    const goesBack = defineProtocol<{ values: Value[]; reads: number }>({
      name: "goes-back",
      model: "kv",
      boot: () => ({ values: [], reads: 0 }),
      onMessage: {},
      onRequest: {
        write(state, request, ctx) {
          state.values = [...state.values, request.value];
          ctx.reply(request, { type: "ok", version: state.values.length });
        },
        read(state, request, ctx) {
          const version = state.values.length - state.reads;
          state.reads += 1;
          ctx.reply(request, { type: "ok", value: state.values[version - 1] ?? null, version });
        },
      },
    });
    const scenario = parseScenario(`version: 1\nprotocol: goes-back\nnodes: 1\nduration: 3s\nnetwork: { latency: 10ms }\nworkload: { clients: 3, script: [${script.join(", ")}] }\nexpect: { monotonicReads: false }\n`, { ...bundledContext, protocols: () => goesBack as unknown as AnyProtocol });
    const { result, history } = run(scenario);
    const judged = result.expectations.find(({ name }) => name === "monotonicReads");
    expect([judged?.verdict, judged?.detail]).toEqual(["pass", expect.stringMatching(/the protocol reported version 1, which is older than 2\. Based on versions reported by the protocol\.$/)]);
    expect(check(history, { consistency: "monotonicReads", versions: "ignore" }).verdict).toBe("pass");
  });
});
