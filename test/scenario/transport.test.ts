/** A scenario's transport is resolved once, and the report says why it is not the protocol's own. */
import { describe, expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { run } from "../runs.ts";
import { experimentText } from "../../sim/scenario/experiment/write.ts";
import { load, type Changes } from "../../sim/scenario/load.ts";
import type { Scenario } from "../../sim/scenario/scenario.ts";

const read = (keys: string, protocol = "etcd", changes: Changes = {}, file = "s.yaml"): Scenario =>
  load({ text: `version: 2\nprotocol: ${protocol}\n${keys}`, file, protocols }, changes);
const SHORT = "duration: 1s\nworkload: { rate: 5/s }\n";
const remarksOf = (scenario: Scenario, kind: string) =>
  (run(scenario).result.remarks ?? []).filter((one) => one.kind === kind);

test("a file's name changes nothing", () => {
  for (const file of ["a.failure.yaml", "a.original.yaml", "a.warning.yml", "a.trace"])
    expect(read(SHORT, "etcd", {}, file).world).toEqual(read(SHORT).world);
});

test.each([
  ["fifo", "network: { fifo: true }"],
  ["fifo", "network: { links: [{ from: n1, to: n2, fifo: true }] }"],
  ["duplicate", "network: { duplicate: 1% }"],
  ["duplicate", "faults: [{ at: 100ms, for: 1ms, duplicate: { nodes: n1, rate: 1% } }]"],
  ["corrupt", "network: { corrupt: 1% }"],
  ["dropMessage", "faults: [{ at: 100ms, dropMessage: { from: n1, to: n2 } }]"],
  ["release", "writtenBy: 0.13.0"],
])("the report gives %s as the reason for datagrams in `%s`", (cause, keys) => {
  const scenario = read(SHORT + keys);
  expect(scenario.world.network.transport).toBe("datagram");
  const { remarks, notes = [] } = run(scenario).result;
  expect(remarks).toContainEqual(expect.objectContaining({ kind: "network.datagrams", figures: { cause } }));
  expect(notes.join()).toContain("datagram");
});

test("`writtenBy` must be a release", () => {
  expect(() => read("writtenBy: me")).toThrow("must be a release");
});

describe("every cell of an experiment has the same transport", () => {
  /** As a sweep's worker loads them. */
  function transportsOf({ experiment }: Scenario) {
    const { text, axes } = experiment!;
    return axes[0]!.values.map(({ text: value, overrides = [{ path: axes[0]!.path, value }] }) => {
      return load({ text, file: "-", protocols }, { overrides }).world.network.transport;
    });
  }

  test.each([
    ["vary: { network.duplicate: [0%, 1%] }", ["datagram", "datagram"]],
    ["vary: { network.fifo: [true, false] }", ["datagram", "datagram"]],
    ["vary: { network: [{ loss: 1% }, { corrupt: 1% }] }", ["datagram", "datagram"]],
    ["vary: { faults: [[], [{ random: { intensity: 50% } }]] }", ["datagram", "datagram"]],
    ["vary: { faults: [[], [{ random: { kinds: [crash] } }]] }", ["tcp", "tcp"]],
    ["vary: { network.loss: [0%, 1%] }", ["tcp", "tcp"]],
    [
      "cells: { a: { nodes: 5 }, b: { network.duplicate: 1% }, c: { network.transport: tcp } }",
      ["datagram", "datagram", "tcp"],
    ],
  ])("with `%s`, unless it states one", (keys, transports) => {
    const scenario = read(`duration: 9s\nexperiment: { ${keys} }`);
    expect([scenario.world.network.transport, ...transportsOf(scenario)]).toEqual([transports[0], ...transports]);
    const stored = load({ text: experimentText(scenario.experiment!), file: "-", protocols });
    expect(transportsOf(stored)).toEqual(transports);
  });

  test("also when `--set` selects one", () => {
    const overrides = [{ path: "network.duplicate", value: "0%" }];
    const scenario = read("experiment: { vary: { network.duplicate: [1%, 0%] } }", "etcd", { overrides });
    expect(scenario.datagrams).toEqual({ cause: "duplicate", isShared: true });
    expect(scenario.world.network.transport).toBe("datagram");
  });
});

test.each([
  ["3s", "", 1],
  ["3s", "network: { transport: tcp }", 0],
  // Cassandra's servers give up after 30 s, and its driver after 35 s.
  ["38s", "", 0],
])("a partition of %s with `%s` gets %i suggestions of `tcp`", (length, network, count) => {
  const keys = `duration: 41s\nworkload: { rate: 1/s }\nfaults: [{ at: 1s, for: ${length}, isolate: n2 }]\n${network}`;
  expect(remarksOf(read(keys, "cassandra"), "network.shortPartition")).toHaveLength(count);
});

test.each([
  [2000, [{ value: 2000, least: 10_000 }]],
  [10_000, []],
  [0, []],
])("a keep-alive time of %i ms is raised as gRPC does", (value, figures) => {
  const scenario = read(`${SHORT}options: { keepalive-time: ${value} }`);
  expect(remarksOf(scenario, "settings.raised").map((one) => one.figures)).toEqual(figures);
});
