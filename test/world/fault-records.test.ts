import { expect, test } from "vitest";
import { describeFault } from "../../sim/explain/fault.ts";
import { kindsRankedBy, kindsWhere } from "../../sim/faults/kinds.ts";

test("no kind of fault falls back to the generic description", () => {
  const data = { nodes: ["n1"], groups: [["n1"], ["n2"], ["n3"]] };
  const generic = kindsWhere(() => true).filter((kind) => describeFault(kind, data).startsWith(`${kind} affects`));
  expect(generic).toEqual([]);
  expect(describeFault("unheardOf", data)).toBe("unheardOf affects n1");
});

test("fault patterns choose among kinds in the order that released digests depend on", () => {
  const released = ["crash", "restart", "pause", "isolate", "block", "clog", "diskStall"];
  expect(kindsRankedBy("burstRank").slice(0, released.length)).toEqual(released);
});
