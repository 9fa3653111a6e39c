// @module-tag core
import { expect, it } from "vitest";
import { run } from "../../../sim/index.ts";

it("a replica that joined still gets deltas from a peer that has restarted since", () => {
  const { history, verdict } = run({
    version: 1,
    protocol: "crdt-g-counter",
    options: { by: "delta" },
    nodes: 1,
    duration: "5s",
    workload: {
      clients: 1,
      script: [
        { at: "2s", client: "c1", increment: "k1", to: "n1" },
        { at: "3s", client: "c1", read: "k1", to: "n2" },
      ],
    },
    faults: [
      { at: "100ms", join: "n2" },
      { at: "1500ms", restart: "n1" },
    ],
    expect: { converged: { within: "1s" } },
  });
  expect([history.at(-1), verdict]).toMatchObject([{ type: "ok", f: "read", value: 1 }, "pass"]);
});
