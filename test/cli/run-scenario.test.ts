import { getHeapStatistics } from "node:v8";
import { expect, it } from "vitest";
import { Spending } from "../../sim/app/run/budget.node.ts";
import { simulate } from "../../sim/app/run/simulate.node.ts";
import { defineProtocol } from "../../sim/protocol.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import { withLongerLimits } from "../time-limits.ts";
import { slow } from "../cases.ts";

const caller = { progress() {}, onInterrupt: () => () => {} };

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
  await expect(simulate({ scenario }, { purpose: "report" }, { mostEvents: Infinity, memoryMiB: Infinity, stallMs: 200 * scale }, caller)).rejects.toThrow(new RegExp(`^a handler did not return within ${0.2 * scale}s: n1's onRequest\\.read, after \\d+ events, at `));
  expect(Date.now()).toBeGreaterThan(0);
}));

it("the limit is on one handler, so a run of many slow ones ends", () => withLongerLimits(async (scale) => {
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
  const scenario = parseScenario("{ version: 1, protocol: slow, nodes: 1, duration: 100ms, workload: { rate: 1000/s, operations: { read: 1 } } }", { file: "-", protocols: () => slow, protocolNames: ["slow"] });
  await expect(simulate({ scenario }, { purpose: "report" }, { mostEvents: Infinity, memoryMiB: Infinity, stallMs: 400 * scale }, caller)).resolves.toMatchObject({ result: { virtualTimeNs: 100e6 } });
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
