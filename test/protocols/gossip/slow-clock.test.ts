import { expect, it } from "vitest";
import { run } from "../../../sim/index.ts";

/** n2's clock is a second behind, and n2 has not heard of the first write when it gets the second. */
it.each(["gossip-rumours", "gossip-plumtree"])(
  "%s keeps a session's later write despite a slow clock",
  async (protocol) => {
    const { verdict } = await run({
      version: 1,
      protocol,
      options: { monotonicReads: true },
      nodes: 2,
      duration: "5s",
      workload: {
        script: [
          { at: "2100ms", client: "c1", to: "n1", write: "k1" },
          { at: "2200ms", client: "c1", to: "n2", write: "k1" },
          { at: "2300ms", client: "c2", to: "n2", read: "k1" },
          { at: "4500ms", client: "c2", to: "n2", read: "k1" },
        ],
      },
      faults: [
        { at: "2s", skew: { nodes: "n2", by: "-1s" } },
        { at: "2s", for: "400ms", clog: "n1" },
      ],
      expect: { monotonicReads: true },
    });
    expect(verdict).toBe("pass");
  },
);
