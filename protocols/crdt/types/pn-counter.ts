/**
 * The PN-Counter, built from one grow-only counter for increments and one for decrements: Shapiro et al. (2011),
 * §3.1.3. Specification 7 is state-based, and 5 is operation-based.
 */
import { joinVectors } from "../context.ts";
import type { Vector } from "../context.ts";
import type { DataType, Seen } from "../type.ts";
import { ALL, counterOptions, incrementedEntry, sumOf } from "./g-counter.ts";

export interface UpAndDown {
  readonly up: Vector;
  readonly down: Vector;
}

export const balanceOf = (visible: readonly Seen[]): number =>
  visible.reduce((sum, { f, value }) => {
    if (f === "increment") return sum + (value as number);
    return sum + (f === "decrement" ? -(value as number) : 0);
  }, 0);

export const pnCounter: DataType<UpAndDown, number> = {
  name: "pn-counter",
  resembles: ["Akka Distributed Data"],
  summary: "A counter with increments and decrements (PN-Counter), built from two grow-only counters.",
  model: "counter",
  options: counterOptions,
  updates: ["increment", "decrement"],
  initial: { up: {}, down: {} },
  value: ({ up, down }) => sumOf(up) - sumOf(down),
  mutate({ up, down }, { f, replica, value }) {
    return {
      payload:
        f === "increment"
          ? { up: incrementedEntry(up, replica, value as number), down: {} }
          : { up: {}, down: incrementedEntry(down, replica, value as number) },
    };
  },
  join: (a, b) => ({ up: joinVectors(a.up, b.up), down: joinVectors(a.down, b.down) }),
  // Operation-based replication keeps one signed total in `up[ALL]`, and leaves `down` unused.
  prepare: (_, { f, value }) => (f === "increment" ? (value as number) : -(value as number)),
  effect: ({ up, down }, by) => ({ up: incrementedEntry(up, ALL, by), down }),
  specify: balanceOf,
};
