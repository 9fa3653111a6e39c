import { describe, expect, it } from "vitest";
import { run } from "../../sim/index.ts";
import { defineProtocol, ms, type AnyProtocol } from "../../sim/protocol.ts";

type Message = { type: "Tick"; count: number } | { type: "Ack" };

/** n1 sends a Tick every 10 ms, which takes 2 ms. n2 stores its number, and persists all but those in `skipped`. */
const counting = (skipped: readonly number[], acknowledges = true) =>
  defineProtocol<{ sent: number; stored: number }, Message, "tick">({
    name: "counting",
    boot: () => ({ sent: 0, stored: 0 }),
    durable: ["stored"],
    onStart(_, ctx) {
      if (ctx.self === "n1") ctx.setTimer("tick", ms(10));
    },
    onTimer: {
      tick(state, ctx) {
        ctx.send("n2", { type: "Tick", count: (state.sent += 1) });
        ctx.setTimer("tick", ms(10));
      },
    },
    onRequest: {},
    onMessage: {
      Tick(state, { count }, from, ctx) {
        state.stored = count;
        if (!skipped.includes(count)) ctx.persist();
        if (acknowledges) ctx.send(from, { type: "Ack" });
      },
      Ack() {},
    },
  });

async function started(protocol: AnyProtocol, trigger: object = {}): Promise<unknown> {
  const { faults } = await run({
    version: 1,
    protocol,
    nodes: 2,
    duration: "100ms",
    network: { latency: "2ms" },
    disk: { sync: "1ms" },
    workload: { clients: 0 },
    faults: [{ when: "unpersisted", for: "1ms", pause: "emitter", ...trigger }],
  });
  return faults.map(({ fromNs, nodes }) => [fromNs / ms(1), ...nodes]);
}

describe("a fault that waits for a missed persist()", () => {
  it("starts on the node whose handler acknowledged without persisting", async () => {
    expect(await started(counting([4]))).toEqual([[42, "n2"]]);
  });

  it("never starts if every change is persisted, or if the handler sends nothing", async () => {
    expect(await started(counting([]))).toEqual([]);
    expect(await started(counting([4], false))).toEqual([]);
  });

  it("starts even if the node has never persisted", async () => {
    expect(await started(counting([1]))).toEqual([[12, "n2"]]);
  });

  it("counts a handler and a field three times", async () => {
    expect(await started(counting([2, 4, 6, 8]), { nth: 3 })).toEqual([[62, "n2"]]);
    expect(await started(counting([2, 4, 6, 8]), { nth: 4 })).toEqual([]);
  });

  it("leaves the name to a protocol that declares such an event", async () => {
    expect(await started({ ...counting([4]), events: { unpersisted: "Never emitted." } })).toEqual([]);
  });
});
