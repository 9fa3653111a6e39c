import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { run } from "../../runs.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";

// That takes a new snapshot of every field, in which the latest update is equal but not identical.
test.each(["crdt-g-set", "crdt-rga"])("%s keeps its invariants when it stops showing its payloads", (protocol) => {
  const text = `{ version: 1, protocol: ${protocol}, duration: 1s, workload: { rate: 400/s }, expect: { invariants: true } }`;
  const { result } = run(parseScenario(text, { file: "-", protocols: (name) => protocols[name], protocolNames: [] }));
  expect(result.violations).toEqual([]);
});
