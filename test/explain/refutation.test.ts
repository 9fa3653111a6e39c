import { describe, expect, test } from "vitest";
import type { Operation } from "../../sim/check/index.ts";
import { circleName, inTime, keysBetween, operationText } from "../../sim/explain/index.ts";

const txn = (invoked: number, ...steps: readonly (readonly [f: string, key: string, value: unknown])[]): Operation =>
  ({ index: invoked, process: invoked, client: `c${invoked}`, f: "txn", key: "", input: steps, output: steps, outcome: "ok", invoked, returned: invoked + 1, invokedAt: 0, returnedAt: 0, invokeEvent: -1, returnEvent: -1 });

describe("what refutes a history", () => {
  test("is told in the order in which it began; what cannot be explained stays last, where no circle explains it", () => {
    const [first, second, third] = [txn(1), txn(2), txn(3)];
    expect(inTime([third!, first!, second!], false)).toEqual([first, third, second]);
    expect(inTime([third!, first!, second!], true)).toEqual([first, second, third]);
  });

  test("shows of a long transaction the steps by which it has to do with the others, and all of a short one", () => {
    const others = ["p", "q", "r", "s", "t"].map((key) => ["w", key, 1] as const);
    const long = txn(1, ...others, ["w", "x", 1], ["r", "y", 2], ["r", "z", 3]);
    const short = txn(2, ["r", "x", 1], ["w", "y", 2], ["r", "z", 3]);
    const keys = keysBetween([long, short]); // Both read z, which tells nothing.
    expect([...keys]).toEqual(["x", "y"]);
    expect([long, short].map((one) => operationText(one, true, keys))).toEqual(["…, w x 1, r y → 2, …", "r x → 1, w y 2, r z → 3"]);
  });

  test("shows of a long list that was read its end, where lists differ", () => {
    expect(operationText(txn(1, ["r", "x", Array.from({ length: 20 }, (_, at) => at)]))).toBe("r x → [… 12, 13, 14, 15, 16, 17, 18, 19]");
  });

  test("has the names that Adya gave to circles, and what they are known for", () => {
    expect(circleName({ anomaly: "G2-item" })).toBe("G2-item (write skew)");
    expect(circleName({ anomaly: "G1c-process" })).toBe("G1c-process (a cycle that includes session order)");
    expect(circleName({ title: "dependency cycle in the order that c1 observed" })).toBe("dependency cycle in the order that c1 observed");
    expect(circleName({ anomaly: "lost-update" })).toBeUndefined();
  });
});
