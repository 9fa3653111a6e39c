import { expect, it } from "vitest";
import { withoutResult } from "../../../sim/campaign/jobs/outcome.ts";
import { foldedHeals, narrowerClogs } from "../../../sim/campaign/shrink/clogs.ts";
import { faultsOf, readData, type Fields } from "../../../sim/campaign/shrink/data.ts";
import type { Observation } from "../../../sim/campaign/shrink/observe.ts";
import type { Pass } from "../../../sim/campaign/shrink/pass.ts";
import { Search } from "../../../sim/campaign/shrink/search.ts";

const target = { name: "broken", message: "", shape: "broken", event: -1 };

/** The system fails if the first fault holds messages from n2 to n3. The second fault starts at 1.5 s. */
async function after(pass: Pass, faults: readonly Fields[]): Promise<readonly Fields[]> {
  const search = new Search(
    { nodes: 3, faults },
    {
      attempt(text) {
        const { from, to } = faultsOf(readData(text))[0]!["clog"] as { from: string; to: string };
        const fails = ["all", "n2"].includes(from) && ["all", "n3"].includes(to);
        const passed = withoutResult({ index: 0, seed: 1 }, { kind: "pass" });
        return fails ? { ...passed, kind: "fail", failures: [target] } : passed;
      },
      target,
      mostAttempts: 50,
      mostEvents: Infinity,
    },
  );
  const seen = { nodes: ["n1", "n2", "n3"], faults: [[], [{ fromNs: 1.5e9 - 1 }]] } as unknown as Observation;
  await pass({ search, observe: () => seen, leastNodes: 1, expectation: "invariants", seeds: 0 });
  return faultsOf(search.data);
}

const clog = { from: "all", to: "all", message: "Vote" };

it("a clog and the heal that ends it at an event become one fault", async () => {
  const faults = [
    { at: "1s", for: "2s", name: "late", clog },
    { when: "sent(Vote)", heal: "late" },
  ];
  expect(await after(foldedHeals, faults)).toEqual([{ at: "1s", for: "500ms", clog }]);
});

it("a clog is narrowed to the one message that matters", async () => {
  expect(await after(narrowerClogs, [{ at: "1s", clog }])).toEqual([
    { at: "1s", clog: { from: "n2", to: "n3", message: "Vote", count: 1 } },
  ]);
});
