import { expect, test } from "vitest";
import { check, type HistoryEvent } from "../../sim/check/index.ts";

/** c1 writes 1 and then 2, and c2 then reads 1. */
function staleRead(key: string, writtenNs: number, readNs: number): HistoryEvent[] {
  const pair = (process: number, f: string, value: number, time: number) =>
    (["invoke", "ok"] as const).map((type, at) => {
      const given = f === "read" && type === "invoke" ? null : value;
      return { type, f, key, value: given, process, client: `c${process}`, time: time - 10 + 10 * at };
    });
  const events = [...pair(1, "write", 1, 1e9), ...pair(1, "write", 2, writtenNs), ...pair(2, "read", 1, readNs)];
  return events.map((event, index) => ({ ...event, index })) as HistoryEvent[];
}

test("times are rounded to the millisecond, unless two would look equal", () => {
  const times = (readNs: number) => check(staleRead("x", 3_389_825_364, readNs)).detail.match(/[\d.]+s\b/g);
  expect(times(4_000_400_000)).toEqual(["4.000s", "3.390s"]);
  expect(times(3_390_100_000)).toEqual(["3.3901s", "3.3898s"]);
});

test("a key that looks like a time is left alone", () => {
  const key = "lease 1.23456s at 5s";
  const { detail, brief } = check(staleRead(key, 2e9, 5e9));
  expect(detail).toContain(`read of ${key} by c2 returned 1 at 5s`);
  expect(brief?.read).toBe(`read of ${key} by c2 returned 1`);
  expect(brief?.rest).toMatch(/^, after c1's write of 2 had completed,/);
});

test("a verdict is plain data", () => {
  expect(check(staleRead("x", 2e9, 5e9))).not.toHaveProperty("sentence");
});
