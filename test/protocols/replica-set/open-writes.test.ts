import fc from "fast-check";
import { expect, test } from "vitest";
import { isOpen, withClosed, withOpened, type OpenWrites } from "../../../protocols/replica-set/open-writes.ts";
import { run } from "../../../sim/index.ts";
import { slow } from "../../cases.ts";

test("ranges of open writes hold the same numbers as a set", () => {
  fc.assert(
    fc.property(fc.array(fc.option(fc.nat(30), { freq: 2 }), { maxLength: 60, size: "max" }), (steps) => {
      const expected = new Set<number>();
      let open: OpenWrites = [];
      let next = 1;
      for (const closed of steps) {
        open = closed === null ? withOpened(open, next) : withClosed(open, closed);
        if (closed === null) expected.add(next++);
        else expected.delete(closed);
      }
      expect(Array.from({ length: next + 1 }, (_, at) => at).filter((at) => isOpen(open, at))).toEqual([...expected]);
      expect(open).toHaveLength([...expected].filter((one) => !expected.has(one - 1)).length);
    }),
  );
});

test("a write's size does not grow with the writes that an outage leaves open", slow, () => {
  const bytesAt = (rate: number) =>
    run(`{ version: 1, protocol: mongodb, duration: 6s, workload: { rate: ${rate}/s, operations: [write] },
      faults: [{ at: 2s, isolate: primary }] }`).metrics["bytes.perOperation"]!;
  expect(bytesAt(200)).toBeLessThan(1.2 * bytesAt(20));
});
