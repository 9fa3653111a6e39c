import { driftOf } from "../../kernel/time.ts";
import type { Selector, FaultConfig } from "../config.ts";
import { selectNodes } from "./select.ts";
import type { FaultDefinition } from "./fault.ts";

/** By how much clocks jump, in nanoseconds; how they drift, in parts per billion; or that they stand still. */
interface Skew {
  readonly by?: number;
  readonly drift?: number;
  readonly stopped?: boolean;
  readonly reset?: boolean;
}

/**
 * A clock jumps by `by`, forwards or backwards, and stays there; or it runs at another rate, or not at all, while the
 * fault lasts. What it gained or lost by then it keeps: only `reset`, or a second fault, makes it jump back.
 * Timers follow the rate and never jump: they stand on a monotonic clock, which a correction of the time of day leaves
 * alone. While the clock stands still no timer fires, and the node sees no time pass.
 */
export const skew: FaultDefinition = {
  kind: "skew",
  summary: "Makes clocks jump, drift or stop. When the fault ends, their error remains unless `reset` is set.",
  source: "Corbett et al., “Spanner”, OSDI 2012, §3; Jepsen's clock nemesis.",
  params: {
    type: "fields",
    fields: {
      nodes: { type: "selector", summary: "The nodes whose clocks are affected." },
      by: { type: "duration", signed: true, summary: "The size of the jump; negative for backwards. Timers are not affected." },
      drift: { type: "drift", summary: "How much faster the clocks run; negative for slower." },
      stopped: { type: "boolean", summary: "Stops the clocks, and their timers with them." },
      reset: {
        type: "boolean",
        summary: "Sets the clocks right when the fault ends, as NTP would. Default: true in version 2, if there is a `for`.",
      },
    },
    required: ["nodes"],
    oneOf: [["by", "drift", "stopped"]],
  },
  strikesPrograms: true,
  choose(world, fault) {
    const nodes = selectNodes(world, (fault.params.value as { nodes: Selector }).nodes, fault.stream);
    const { stopped, reset } = fault.params.value as Skew;
    const did = nodes.length > 0 && stopped !== false;
    return { nodes: nodes.map((node) => node.index), did, ...(reset && { data: { reset, sinceNs: world.now } }) };
  },
  begin(world, fault, struck) {
    const { by, drift, stopped } = fault.params.value as Skew;
    world.watch.beforeTimeFault(world.now);
    for (const index of struck.nodes) {
      if (by !== undefined) world.simulated(index).jumpClock(by);
      if (drift !== undefined) world.simulated(index).turnClock((clock, now) => clock.addDrift(now, drift));
      if (stopped === true) world.simulated(index).turnClock((clock, now) => clock.stop(now));
    }
    world.watch.onClocksJumped(world.now);
  },
  end(world, fault, struck) {
    const skewed = fault.params.value as Skew;
    const { drift, stopped, reset } = skewed;
    world.watch.beforeTimeFault(world.now);
    for (const index of struck.nodes) {
      if (drift !== undefined) world.simulated(index).turnClock((clock, now) => clock.addDrift(now, -drift));
      if (stopped === true) world.simulated(index).turnClock((clock, now) => clock.start(now));
      if (reset) world.simulated(index).jumpClock(-errorOf(skewed, world.now - (struck.data!["sinceNs"] as number)));
    }
    world.watch.onClocksJumped(world.now);
  },
};

/** How far ahead the fault has put a clock. */
function errorOf({ by, drift, stopped }: Skew, elapsedNs: number): number {
  if (drift !== undefined) return driftOf(elapsedNs, drift);
  return stopped === true ? -elapsedNs : (by ?? 0);
}

/** A jump has nothing to end, so without `for` it is over at once. */
export const isClockJump = (config: FaultConfig | undefined): boolean =>
  config?.kind === "skew" && config.lasts === undefined && (config.params.value as Skew).by !== undefined;
