/** The runs with a steady load, on a single server whose behaviour is known by construction. */
import { afterEach, expect, test, vi } from "vitest";
import { assertProperty, defineProtocol, ms, type Request } from "../../../sim/index.ts";
import { slow } from "../../cases.ts";
import { emptyFolder } from "../../cli/cli.ts";

afterEach(() => void vi.restoreAllMocks());

interface State {
  isFrozen: boolean;
  queue: Request[];
}

/**
 * `freeze` stops the writes until the server has been idle for 300 ms. With `readsDelayThaw`, each read restarts that
 * wait. Operations take `serviceMs` each, one after another.
 */
const server = (readsDelayThaw: boolean, serviceMs: number) =>
  defineProtocol<State, never, "thaw" | "serve" | "tick">({
    name: "server",
    model: "kv",
    boot: () => ({ isFrozen: false, queue: [] }),
    onStart: (_, ctx) => ctx.setTimer("tick", ms(300)),
    onMessage: {},
    onTimer: {
      tick: () => {},
      thaw(state) {
        state.isFrozen = false;
      },
      serve(state, ctx) {
        const [request, ...rest] = state.queue;
        state.queue = rest;
        ctx.reply(request!, { type: "ok", value: null });
        if (rest.length > 0) ctx.setTimer("serve", ms(serviceMs));
      },
    },
    onRequest: {
      read(state, request, ctx) {
        if (state.isFrozen && readsDelayThaw) ctx.setTimer("thaw", ms(300));
        ctx.reply(request, { type: "ok", value: null });
      },
      write(state, request, ctx) {
        if (state.isFrozen || state.queue.some(({ operation }) => operation === request.operation)) return;
        if (state.queue.length === 0) ctx.setTimer("serve", ms(serviceMs));
        state.queue = [...state.queue, request];
      },
    },
    commands: { freeze: { type: "boolean" } },
    onCommand: {
      freeze(state, request, ctx) {
        state.isFrozen = true;
        ctx.setTimer("thaw", ms(300));
        ctx.reply(request, { type: "ok" });
      },
    },
    promises: { progress: { within: "2s" } },
    swarm: { nodes: [1], actions: {} },
  });

function hunt(protocol: ReturnType<typeof server>, seed = 1) {
  vi.spyOn(console, "warn").mockReturnValue();
  return assertProperty(protocol, { runs: 3, seed, walks: false, longFaults: false, out: emptyFolder() });
}

test("a stall that only steady reads keep alive fails the default search", slow, async () => {
  await expect(hunt(server(true, 1))).rejects.toThrow("“progress” was violated");
});

test("the same server passes if reads do not delay its recovery", async () => {
  expect((await hunt(server(false, 1))).runs).toBe(3);
});

test("a server that is only too slow for that load passes", async () => {
  // The regular runs of some seeds overload it too, and those have no control run.
  const result = await hunt(server(false, 120), 13);
  expect(result.runs).toBe(3);
  expect(JSON.stringify(result)).toContain("the cluster is too slow for that load");
});
