/** causal-store with one rule broken. */
import type { Mutant } from "../../sim/protocol.ts";
import { rules, type Rules } from "./rules.ts";

const scalar = { dependencies: "scalar" };

export const mutants: { readonly [name: string]: Mutant & { readonly rules: Partial<Rules> } } = {
  "clock-moves-backwards": {
    summary:
      "Writes are timestamped by the physical clock, as in the original GentleRain, so a backward jump reorders them.",
    needs: scalar,
    rules: { nextTime: (_, past, now) => Math.max(past + 1, now) },
  },
  "read-dependencies-omitted": {
    summary: "A write depends on its session's earlier writes, but not on what the session has read.",
    needs: { dependencies: "vector" },
    asks: ["read"],
    rules: { dependsOn: (f) => f === "write" },
  },
  "newer-version-meets-dependency": {
    summary:
      "A dependency check accepts any newer write to the same key, which may lack the dependency's own dependencies.",
    needs: { dependencies: "explicit" },
    rules: {
      hasApplied: (state, dependency) =>
        rules.hasApplied(state, dependency) || (state.values.get(dependency.key)?.time ?? 0) > dependency.time,
    },
  },
  "heartbeat-overtakes-writes": {
    summary: "A heartbeat advances the stable time although an earlier write has not arrived.",
    needs: scalar,
    rules: { isInOrder: ({ from, updates }, received) => from <= received || updates.length === 0 },
  },
  "stable-time-of-one-partition": {
    summary: "A node takes what it has received itself as the stable time, and ignores the other partitions.",
    needs: scalar,
    rules: { nodesToHear: () => [] },
  },
  "session-stable-time-ignored": {
    summary: "A node ignores the stable time that a session has seen on another partition.",
    needs: scalar,
    asks: ["read"],
    rules: { stableOfSession: () => ({}) },
  },
};
