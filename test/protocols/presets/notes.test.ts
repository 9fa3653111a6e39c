/** A note on a model's limit appears only in the runs that it can affect. */
import { expect, test } from "vitest";
import { run } from "../../runs.ts";
import { loadPreset } from "./support.ts";

const IDLE = "workload: { rate: 1/s }";

test.each([
  {
    protocol: "cassandra",
    note: "skew a client",
    setup: `${IDLE}\nduration: 3s`,
    affected: "{ at: 1s, skew: { nodes: n1, by: 1s } }",
    unaffected: "{ at: 1s, skew: { nodes: c1, by: 1s } }",
  },
  {
    protocol: "gossip-swim",
    note: "may stay split",
    setup: "nodes: 3\nduration: 6s\noptions: { forgetAfter: 2s }",
    affected: "{ at: 1s, for: 4s, isolate: n1 }",
    unaffected: "{ at: 1s, for: 1s, isolate: n1 }",
  },
])("$protocol notes $note", ({ protocol, note, setup, affected, unaffected }) => {
  const resultOf = (faults: string) =>
    JSON.stringify(run(loadPreset(protocol, `${setup}\nfaults: [${faults}]`)).result);
  expect(resultOf(affected)).toContain(note);
  expect(resultOf(unaffected)).not.toContain(note);
});

test("a role's name under `nodes` gets a warning", () => {
  const warnings = (key: string) => loadPreset("redis-sentinel", `${key}: { controller: 2, database: 2 }`).warnings;
  expect(warnings("nodes")).toEqual([expect.stringContaining("write `roles` in place of `nodes`")]);
  expect(warnings("roles")).toBeUndefined();
});
