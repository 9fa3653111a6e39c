import { expect, test } from "vitest";
import { readData, type Fields } from "../../../sim/campaign/shrink/data.ts";
import { smallerSizes, withinDeclaration } from "../../../sim/campaign/shrink/declared.ts";
import { attempter, shrink } from "../../../sim/campaign/shrink/shrink.ts";
import { defineProtocol, ms } from "../../../sim/protocol.ts";
import { GENERATED, planOf } from "../shrink-support.ts";

/** n2 must receive rising numbers. That holds on ordered links, until n1 restarts and counts from 1 again. */
const counting = defineProtocol<{ count: number }, { type: "Count"; count: number }, "tick">({
  name: "counting",
  boot: () => ({ count: 0 }),
  onStart: (_, ctx) => void (ctx.self === "n1" && ctx.setTimer("tick", ms(100))),
  onTimer: {
    tick(state, ctx) {
      for (let sent = 0; sent < 5; sent += 1) ctx.send("n2", { type: "Count", count: ++state.count });
      ctx.setTimer("tick", ms(100));
    },
  },
  onMessage: {
    Count(state, { count }) {
      if (count <= state.count) throw new Error("the count went back");
      state.count = count;
    },
  },
  onRequest: {},
  swarm: { nodes: [3, 7], without: ["datagrams", "retries", "crash"] },
});

function shrunk(stopsWhenSmall: boolean) {
  const protocols = { counting };
  const attempt = attempter(planOf(""), { protocols });
  const text = `
    version: 1
    protocol: counting
    nodes: 7
    duration: 1s
    network: { fifo: true, latency: 1ms..9ms }
    workload: { clients: 0 }
    faults: [{ at: 120ms, for: 50ms, pause: n3 }, { at: 450ms, restart: n1 }]`;
  const target = attempt(text).failures[0]!;
  return shrink(text, { attempt, protocols, target, mostAttempts: 500, stopsWhenSmall, stated: GENERATED });
}

test("a shrunk scenario keeps its ordered links and a declared size, and a hunt gets there sooner", async () => {
  const [thorough, brief] = [await shrunk(false), await shrunk(true)];
  for (const { text } of [thorough, brief]) {
    const { nodes, network, faults } = readData(text);
    expect({ nodes, isOrdered: (network as Fields)["fifo"], faults }).toEqual({
      nodes: 3,
      isOrdered: true,
      faults: [{ at: expect.any(String), restart: "n1" }],
    });
  }
  expect(brief.attempts).toBeLessThan(thorough.attempts);
});

test("a candidate may keep an excluded feature of the original, but not gain one", () => {
  const original = { workload: { retry: false }, faults: [{ at: "1s", pause: "n1" }] };
  const confine = withinDeclaration(original, counting);
  expect(confine(original)).toBe(original);
  expect(confine({ ...original, workload: {} })).toBeUndefined();
  expect(confine({ ...original, faults: [{ at: "1s", crash: "n1" }] })).toBeUndefined();
  expect(confine({ workload: { clients: 0 } })).toEqual({ workload: { clients: 0 } });
});

test("smaller clusters are the declared ones, or else one or two nodes fewer", () => {
  expect(smallerSizes({ ...counting, swarm: { nodes: [1, 4, 4, { eu: 3, us: 2 }, 7] } }, 7)).toEqual([4, 5]);
  expect(smallerSizes(counting, 3)).toEqual([]);
  expect(smallerSizes(undefined, 5)).toEqual([3, 4]);
});
