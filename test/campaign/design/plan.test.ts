import { expect, test } from "vitest";
import { parse } from "yaml";
import { experimentText } from "../../../sim/scenario/experiment/write.ts";
import { AWS, planned } from "./search.ts";

const among = ["us-east-1", "us-west-2", "eu-west-1", "eu-west-2"];
const place = { nodes: 3, among };
const network = { regions: "aws" };
const minimize = "latency.p99";
const labels = (file: object) => planned(file).sweep.cells.map(({ label }) => label);

test("`place` combines with cells, and searches the leader only where there is one to choose", () => {
  const cells = { raft: { protocol: "raft" }, epaxos: { protocol: "epaxos" } };
  const all = labels({ network, experiment: { minimize, place, cells } });
  expect(all).toHaveLength(4 * 3 + 4);
  expect([all[1], all[15]]).toEqual([
    "raft, us-east-1 + us-west-2 + eu-west-1, leader us-west-2",
    "epaxos, us-west-2 + eu-west-1 + eu-west-2",
  ]);
  expect(labels({ network, options: { preferredLeader: "eu-west-2" }, experiment: { place } })).toHaveLength(3);
  expect(labels({ network, experiment: { place: { nodes: [1, 3], among } } })).toHaveLength(4 + 12);
});

test("`place` works with latencies in `network.zones`", () => {
  const zones = { "a-b": "1ms", "a-c": "2ms", "a-d": "3ms", "b-c": "4ms", "b-d": "5ms", "c-d": "6ms" };
  const experiment = { place: { nodes: 3, among: ["a", "b", "c", "d"] } };
  expect(labels({ network: { zones }, workload: { at: { d: 1 } }, experiment })).toHaveLength(12);
});

test("impossible cells are skipped, even the first, and only in a search for a design", () => {
  const vary = { "options.N": [1, 2], "options.R": [3, 2, 1] };
  const { cells, design } = planned({ version: 1, protocol: "quorum-store", experiment: { minimize, vary } }).sweep;
  expect(cells.map(({ label }) => label).sort()).toEqual(["N 1, R 1", "N 2, R 1", "N 2, R 2"]);
  expect(design!.impossible).toHaveLength(3);
  expect(() => planned({ version: 1, protocol: "quorum-store", experiment: { vary } })).toThrow(/\bR\b/);
});

test.each([
  ["region", ["eu", "us"]],
  ["zone", ["eu-a", "eu-b", "us"]],
  ["node", ["eu-a-1", "eu-a-2", "eu-b-1", "us-1"]],
])("`survive: %s` loses each one", (survive, names) => {
  const { cells } = planned({ nodes: { eu: { a: 2, b: 1 }, us: 1 }, experiment: { survive } }).sweep;
  expect(cells[0]!.losses!.map(({ name }) => name)).toEqual(names);
});

test("a trace keeps the whole search", () => {
  const first = planned({ network, experiment: { minimize, place, survive: "zone", failover: "2s", tolerance: "7%" } });
  expect(planned(parse(experimentText(first.scenario.experiment!))).sweep).toEqual(first.sweep);
});

test.each<[object, string, object?]>([
  [{ place: { nodes: 5, among: AWS } }, "58,140 cells"],
  [{ place: { nodes: 5, among } }, "cannot place 5 nodes among 4 regions"],
  [{ place: { nodes: 3, among: [...among, "eu-wets-3"] } }, "no region `eu-wets-3`"],
  [{ place: { nodes: 3, among: [...among, among[0]] } }, "duplicate region"],
  [{ place: { nodes: 3 } }, "among"],
  [{ place: { nodes: 3, among: [null, {}, 4] } }, "expected"],
  [{ place }, "must name the roles", { protocol: "kafka" }],
  [{ place }, "has no latency", { network: {} }],
  [
    { place: { nodes: 2, among: ["a", "b", "c"] } },
    "has no latency",
    { network: { zones: { "a-b": "9ms", "a-c": "9ms" } } },
  ],
  [{ place, vary: { nodes: [3, 5] } }, "`place` sets `nodes`"],
  [{ minimize, maximize: "availability" }, "one objective"],
  [{ minimize: "cost.total" }, "requires prices"],
  [{ minimize, vary: { "options.heartbeat": ["10ms", "soon"] } }, "soon"],
  [{ minimize: "options.heartbeat" }, "not a setting in `vary`"],
  [{ minimize: "protocol", vary: { protocol: ["raft", "abd"] } }, "have no order"],
  [{ place: { nodes: 1, among: ["São Paulo"] } }, "write `saopaulo`"],
  [{ survive: "region" }, "requires nodes in regions"],
  [{ tolerance: "5%" }, "requires `minimize`"],
])("%j is refused", (experiment, message, more = {}) => {
  expect(() => planned({ ...("place" in experiment && { network }), experiment, ...more })).toThrow(message);
});
