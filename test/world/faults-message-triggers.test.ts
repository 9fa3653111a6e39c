import { describe, expect, it } from "vitest";
import { run } from "../../sim/index.ts";
import { defineProtocol, ms } from "../../sim/protocol.ts";

/** n1 sends a Ping to n2 every 10 ms, which answers with a Pong. */
const pingPong = defineProtocol<object, { type: "Ping" } | { type: "Pong" }, "ping">({
  name: "ping-pong",
  boot: () => ({}),
  events: { unused: "Never emitted." },
  onStart(_, ctx) {
    if (ctx.self === "n1") ctx.setTimer("ping", ms(10));
  },
  onTimer: {
    ping(_, ctx) {
      ctx.send("n2", { type: "Ping" });
      ctx.setTimer("ping", ms(10));
    },
  },
  onRequest: {},
  onMessage: { Ping: (_, __, from, ctx) => ctx.send(from, { type: "Pong" }), Pong() {} },
});

async function started(fault: object): Promise<unknown> {
  const { faults } = await run({
    version: 1,
    protocol: pingPong,
    nodes: 2,
    duration: "100ms",
    network: { latency: "2ms" },
    workload: { clients: 0 },
    faults: [{ for: "1ms", pause: "emitter", ...fault }],
  });
  return faults.map(({ fromNs, nodes }) => [fromNs / ms(1), ...nodes]);
}

describe("a fault that waits for a message", () => {
  it.each([
    [{ when: "sent(Ping)" }, [10, "n1"]],
    [{ when: "received(Ping)" }, [12, "n2"]],
    [{ when: "received(Pong)", nth: 3 }, [34, "n1"]],
    [{ when: "sent(Pong)", between: ["45ms", "90ms"] }, [52, "n2"]],
  ])("%j starts at that step, on that node", async (trigger, expected) => {
    expect(await started(trigger)).toEqual([expected]);
  });

  it("crashes no process if the operator received the message", async () => {
    const { faults } = await run({
      version: 1,
      protocol: {
        ...pingPong,
        client: { boot: () => ({}), onOperation: { read() {} }, onMessage: {} },
        commands: { ask: { type: "node" } },
        onCommand: { ask: (_: object, request: any, ctx: any) => ctx.reply(request, { type: "ok" }) },
      } as any,
      nodes: 2,
      duration: "100ms",
      workload: { clients: 0 },
      faults: [
        { at: "10ms", ask: "n1", to: "n1" },
        { when: "received(reply)", for: "1ms", crash: "emitter" },
      ],
    });
    expect(faults.map(({ fault, did }) => [fault, did])).toEqual([
      ["ask", true],
      ["crash", false],
    ]);
  });

  it("refuses a type that the protocol does not have", async () => {
    await expect(started({ when: "sent(Pang)" })).rejects.toThrow("has no message `Pang`");
  });
});
