/** The limit on one handler's call. A handler that waits stands for one on a busy machine. */
import { expect, test } from "vitest";
import { StoppedRunError, watchdog } from "../../sim/campaign/workers/watchdog.ts";
import { OBSERVERS } from "../../sim/observe/index.ts";
import { processCpuMs } from "../../sim/platform/clock.ts";
import { defineProtocol } from "../../sim/protocol.ts";
import { driveNow, type Driving } from "../../sim/run/drive.ts";
import { loadFor } from "../../sim/scenario/load.ts";
import { slow } from "../cases.ts";
import { withLongerLimits } from "../time-limits.ts";

const wait = (ms: number): void => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

function compute(cpuMs: number): void {
  const endMs = processCpuMs() + cpuMs;
  while (processCpuMs() < endMs);
}

/** Runs one node whose timer `tick` fires so many times. */
function runTicks(ticks: number, onTick: () => void, driving: Driving): boolean {
  const protocol = defineProtocol<{ ticks: number }, never, "tick">({
    name: "ticking",
    boot: () => ({ ticks: 0 }),
    onStart: (_, ctx) => ctx.setTimer("tick", 1_000),
    onMessage: {},
    onRequest: {},
    onTimer: {
      tick(state, ctx) {
        onTick();
        state.ticks += 1;
        if (state.ticks < ticks) ctx.setTimer("tick", 1_000);
      },
    },
  });
  const scenario = loadFor(protocol, "{ version: 1, protocol: ticking, nodes: 1, duration: 1s }");
  return driveNow(scenario, OBSERVERS, { purpose: "search" }, driving).run.isOver;
}

test.each([
  ["computes", () => compute(Infinity)],
  ["blocks", () => wait(Infinity)],
])("a handler that %s without end is stopped and named", slow, (_, onTick) => {
  const run = () => runTicks(1, onTick, { guard: watchdog(200) });
  expect(run).toThrow(/^a handler did not return within 0\.2s: n1's onTimer\.tick, /);
  expect(Date.now()).toBeGreaterThan(0);
});

test("a call that gets a fifth of a core may take longer than the limit", slow, () =>
  withLongerLimits((scale) => {
    const starved = (): void => {
      for (let round = 0; round < 30 * scale; round += 1) {
        compute(10);
        wait(40);
      }
    };
    expect(runTicks(1, starved, { guard: watchdog(800 * scale) })).toBe(true);
  }),
);

test("the limit applies to each call, however many one slice has", () =>
  withLongerLimits((scale) => {
    const guard = watchdog(300 * scale);
    const slice = () => runTicks(20, () => compute(40 * scale), {});
    expect(guard(slice, () => "in a walk")).toBe(true);
    expect(() => guard(slice)).toThrow(StoppedRunError);
  }));

test("a run is too slow only by the CPU time that it uses", slow, () =>
  withLongerLimits((scale) => {
    const driving = { patienceMs: 200 * scale };
    expect(runTicks(10, () => wait(50 * scale), driving)).toBe(true);
    expect(() => runTicks(10, () => compute(50 * scale), driving)).toThrow("the run is too slow");
  }),
);
