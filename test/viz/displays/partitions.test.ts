// @module-tag core
import { expect, it } from "vitest";
import { overviewOf } from "../../../viz/drawing/partitions.ts";

const drawn = { field: "views", ends: "ends", safe: "high", coordinator: "p", groups: "groups", offsets: "offsets" };
const node = (fields: object) => new Map(Object.entries(fields));

it("takes the ISR, the offsets and the groups from the newest leader, and marks the one it replaced", () => {
  const old = {
    views: { p: { leader: "a", leaderEpoch: 0, isr: ["a", "b", "c"], elr: [] } },
    ends: { p: 9 },
    high: { p: 4 },
  };
  const view = { p: { leader: "b", leaderEpoch: 1, isr: ["b"], elr: ["c"] } };
  const groups = { g: { generation: 3, rebalance: null, members: { m: { client: "consumer-1", assignment: ["p"] } } } };
  const current = { views: view, ends: { p: 7 }, high: { p: 5 }, groups, offsets: { g: { p: 2 } } };
  const overview = overviewOf(
    drawn,
    ["a", "b", "c", "d"],
    [node(old), node(current), node({ views: view, ends: { p: 5 } }), node({})],
  );
  expect(overview.partitions).toEqual([
    {
      name: "p",
      epoch: 1,
      replicas: [{ status: "deposed", end: 9 }, { status: "leader", end: 7 }, { status: "in ELR", end: 5 }, undefined],
      highWatermark: 5,
      consumers: [{ committed: 2, owner: "consumer-1" }],
    },
  ]);
  expect(overview.groups).toEqual([
    { name: "g", generation: 3, isRebalancing: false, members: [{ client: "consumer-1", assignment: ["p"] }] },
  ]);
});
