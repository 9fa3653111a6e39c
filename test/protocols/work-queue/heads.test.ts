import fc from "fast-check";
import { expect, test } from "vitest";
import { headsOf } from "../../../protocols/work-queue/heads.ts";
import { nameOf } from "../../../protocols/work-queue/rules.ts";
import { SortedMap } from "../../../sim/protocol.ts";

const step = fc.record({
  key: fc.constantFrom("k1", "k10", "k2"),
  enqueuedAt: fc.nat(5),
  removes: fc.option(fc.nat(3), { freq: 2 }),
  isRead: fc.boolean(),
});

test("the index has the oldest job of each key, as a scan of a list finds it", () => {
  fc.assert(
    fc.property(fc.array(step, { maxLength: 40, size: "max" }), (steps) => {
      const state: any = { jobs: SortedMap.of() };
      const list: { number: number; key: string; enqueuedAt: number }[] = [];
      for (const [number, { key, enqueuedAt, removes, isRead }] of steps.entries()) {
        list.push({ number, key, enqueuedAt });
        state.jobs = state.jobs.set(nameOf(key, number), { enqueuedAt });
        for (const job of removes === null ? [] : list.splice(removes, 2))
          state.jobs = state.jobs.delete(nameOf(job.key, job.number));
        if (!isRead) continue;
        const oldest = list.filter((job) => list.find((other) => other.key === job.key) === job);
        const { keys, times } = headsOf(state);
        expect([...keys]).toEqual(oldest.map((job) => [job.number, job.key]));
        expect(times.first()?.[0] ?? Infinity).toBe(Math.min(...oldest.map((job) => job.enqueuedAt)));
      }
    }),
  );
});
