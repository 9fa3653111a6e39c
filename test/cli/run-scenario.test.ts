import { getHeapStatistics } from "node:v8";
import { expect, it } from "vitest";
import { Whereabouts } from "../../sim/run/driving/whereabouts.ts";
import { Progress } from "../../sim/app/run/progress.ts";
import { Spending } from "../../sim/app/run/budget.node.ts";
import { advance } from "../../sim/app/run/run.node.ts";
import { defineProtocol } from "../../sim/protocol.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import { Run } from "../../sim/run/run.ts";
import { withLongerLimits } from "../time-limits.ts";
import { slow } from "../cases.ts";

it("a run whose protocol does not come back ends with the handler's name, and the machine's clock is there again", () => withLongerLimits(async (scale) => {
  const waiting = defineProtocol<{ isDone: boolean }>({
    name: "waiting",
    boot: () => ({ isDone: false }),
    onMessage: {},
    onRequest: {
      read(state) {
        while (!state.isDone);
      },
    },
  });
  const scenario = parseScenario("{ version: 1, protocol: waiting, nodes: 1, duration: 1s, workload: { operations: { read: 1 } } }", { file: "-", protocols: () => waiting, protocolNames: ["waiting"] });
  const whereabouts = new Whereabouts(scenario.world.nodes);
  const run = new Run(scenario, { sinks: [whereabouts] });
  await expect(advance(run, new Progress(run, undefined), whereabouts, { mostEvents: Infinity, memoryMiB: Infinity, stallMs: 200 * scale })).rejects.toThrow(new RegExp(`^a handler did not return within ${0.2 * scale}s: n1's onRequest\\.read, after \\d+ events, at `));
  expect(Date.now()).toBeGreaterThan(0);
}));

it("a run that is slow is called slow, and no handler of it is blamed", () => withLongerLimits(async (scale) => {
  const slow = defineProtocol<{ sum: number }>({
    name: "slow",
    boot: () => ({ sum: 0 }),
    onMessage: {},
    onRequest: {
      read(_, request, ctx) {
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10 * scale);
        ctx.reply(request, { type: "ok", value: null });
      },
    },
  });
  const scenario = parseScenario("{ version: 1, protocol: slow, nodes: 1, duration: 10s, workload: { rate: 1000/s, operations: { read: 1 } } }", { file: "-", protocols: () => slow, protocolNames: ["slow"] });
  const whereabouts = new Whereabouts(scenario.world.nodes);
  const run = new Run(scenario, { sinks: [whereabouts] });
  await expect(advance(run, new Progress(run, undefined), whereabouts, { mostEvents: Infinity, memoryMiB: Infinity, stallMs: 400 * scale })).rejects.toThrow(`the run is too slow: 1,000 steps took more than ${0.4 * scale}s; it reached `);
}));

it("memory that nobody holds any more is not counted against a run", slow, () => {
  const spending = (memoryMiB: number): Spending => new Spending({ mostEvents: Infinity, memoryMiB, stallMs: 1 });
  // Each check collects garbage. Buffers are freed in the background, and the next collection waits for that.
  for (let time = 0; time < 3; time++) expect(spending(1).exceeded(5)).toBe("it exceeded the limit of 1 MiB of memory (raise it with --run-memory)");
  // The limit includes the buffers that earlier test files still hold.
  const { used_heap_size: heap, external_memory: buffers } = getHeapStatistics();
  const before = Math.ceil((heap + buffers) / 2 ** 20);
  const garbage: number[][] = Array.from({ length: 100 }, () => Array.from({ length: 100_000 }, (_, at) => at));
  const held = spending(before + 40).exceeded(5);
  // Emptied rather than reassigned: this function's frame can still point to the outer array.
  garbage.length = 0;
  expect([held, spending(before + 40).exceeded(5), garbage]).toEqual([expect.stringContaining("of memory"), undefined, []]);
});
