/** A first file is accepted if it has one meaning. Otherwise, doing what its errors say is enough. */
import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { load } from "../../../sim/scenario/load.ts";
import { InputError, type Diagnostic } from "../../../sim/scenario/reading/diagnostics.ts";
import { operationsOf } from "../../../sim/scenario/workload/operations.ts";

const read = (text: string) => load({ text: `${text}\nversion: 2`, file: "s.yaml", protocols });

function refusal(text: string): InputError {
  try {
    read(text);
  } catch (error) {
    if (error instanceof InputError) return error;
    throw error;
  }
  throw new Error("the file was accepted");
}

/** Takes each suggested name, and each example of a whole list item. */
function followed(text: string): string {
  const lines = text.split("\n");
  const follow = ({ line, column, length = 1, replacement, hint = "" }: Diagnostic): string => {
    const old = lines[line - 1]!;
    if (replacement === undefined) return `  - ${/\{ at: [^;]*\}/.exec(hint)?.[0]}`;
    return old.slice(0, column - 1) + replacement + old.slice(column - 1 + length);
  };
  for (const one of refusal(text).diagnostics.toReversed()) lines[one.line - 1] = follow(one);
  return lines.join("\n");
}

test.each([
  ["protocol: orswot", "protocol: crdt-orswot"],
  ["preset: etcd", "protocol: etcd"],
  ["protocol: kafka\nnodes: 5", "protocol: kafka\nroles: { broker: 5 }"],
  ["protocol: chain\nnodes: 4", "protocol: chain\nroles: { server: 4 }"],
  [
    "protocol: abd\nworkload: [{ at: 1s, client: c1, read: x }]",
    "protocol: abd\nworkload: { script: [{ at: 1s, client: c1, read: x }] }",
  ],
  ["protocol: abd\nsweep: { nodes: [7, 9] }\nmetrics: [p99]", "protocol: abd\nnodes: 7"],
])("%j means %j", (short, full) => {
  expect([read(short).protocolName, read(short).world]).toEqual([read(full).protocolName, read(full).world]);
});

test("a fault's parameter may be beside its node", () => {
  const [fault] = read("protocol: abd\nfaults: [{ at: 1s, skew: n2, by: 3s }]").world.faults;
  expect(fault!.params).toMatchObject({ value: { nodes: { node: "n2" }, by: 3e9 } });
});

test("`nodes` is refused where it could count either role", () => {
  expect(refusal("protocol: sharded-transactions\nnodes: 5").message).toContain("roles: { coordinator:");
});

test.each([
  ["protocol: quorum\noptions: { r: 1 }", "protocol: quorum-store\noptions: { R: 1 }"],
  ["protocol: postgres\nfaults: [{ at: 2s, crash: n2 }]", "crash: database-2"],
  ["protocol: 2pc\nfaults: [{ at: 2s, crash: coordinator }]", "crash: n1"],
  ["protocol: abd\nsweep: { rate: [1/s, 2/s], loss: [0%, 1%] }", "workload.rate: [1/s, 2/s], network.loss"],
  [
    "protocol: abd\nmetrics: [lostWrites, read.latency.p99, downtime]",
    "writes.lost, latency.read.p99, unavailable.total",
  ],
  ['protocol: swim\nexpect: { falsePositives: "== 0" }', "detection.falseAlarms"],
  ["protocol: raft\nfaults:\n  - { at: 3s, skew: n2, offset: -4s }", "skew: { nodes: n2, by: -4s }"],
  ["protocol: raft\noptions: { mode: lease }", "reads: lease"],
  [
    "protocol: raft\nfaults:\n  - { at: 3s, for: 1s, loss: 30% }",
    "{ at: 3s, for: 1s, flaky: { nodes: all, loss: 30% } }",
  ],
  ["protocol: raft\nfaults:\n  - { at: 3s, slowDisk: leader, latency: 80ms }", "diskSlow: { nodes: leader, by: 80ms }"],
  ["protocol: raft\nfaults:\n  - { at: 3s, oneWay: [n3, n1] }", "block: { from: n3, to: n1 }"],
  ["protocol: raft\nfaults:\n  - { at: 3s, for: 1s, wipe: n2 }", "crash: n2, lose: disk"],
  ["protocol: raft\nscript:\n  - { at: 3s, get: a, expect: 4 }", "{ at: 3s, client: c1, read: a, returns: 4 }"],
])("following the errors of %j gives %j", (text, wanted) => {
  expect(followed(text)).toContain(wanted);
  expect(() => read(followed(text))).not.toThrow();
});

const WITH_CLIENTS = Object.keys(protocols).filter((name) => operationsOf(protocols[name]!).length > 0);

test.each(WITH_CLIENTS)("the example of a step is valid in %s", (name) => {
  const text = followed(`protocol: ${name}\nscript:\n  - { at: 1s, op: put, key: a, value: 1 }`);
  expect(read(text).world.workload.script).toHaveLength(1);
});

test("steps with the same error get one message", () => {
  const { message } = refusal(`protocol: raft\nscript:${"\n  - { at: 1s, node: n1, op: read, key: a }".repeat(4)}`);
  expect(message.split("\n").slice(3)).toEqual([
    "   = write { at: 1s, client: c1, to: n1, read: a }",
    "   = also on lines 4, 5, 6",
  ]);
});
