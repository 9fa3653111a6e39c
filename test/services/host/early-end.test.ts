import { expect, test } from "vitest";
import { slow } from "../../cases.ts";
import { run } from "../../runs.ts";
import { folders } from "../../guests/async/support.ts";
import { project } from "./support.ts";

const TEST = `export const operations = {
    read: async () => (await fetch("http://kv/")).json(),
    write: async ({ value }) => (await fetch("http://kv/" + value)).json(),
  };`;
const { parse } = project(
  folders()({
    "kv.mjs": `import { createServer } from "node:http";
      let value = "null";
      createServer(({ url }, response) => response.end((value = url.slice(1) || value))).listen(80);`,
    "test.mjs": TEST,
    "check.mjs": `${TEST} export const check = () => true;`,
  }),
);

/** The final reads start at 11 s, halfway between the workload and the end. */
function search(more: object) {
  const workload = { until: "2s", keys: { count: 1 }, operations: { read: 50, write: 50 } };
  const common = { services: { kv: { run: "kv.mjs" } }, test: "test.mjs", expect: { linearizable: true } };
  const { result } = run(parse({ ...common, duration: "20s", workload, ...more }), {
    purpose: "search",
    isSearching: true,
  });
  return [result.verdict, Math.floor(result.virtualTimeNs / 1e9)];
}

test.each(["test.mjs", "check.mjs"])("a search with %s ends after the final reads, and checks them", slow, (file) => {
  expect(search({ test: file })).toEqual(["pass", 11]);
  expect(search({ test: file, faults: [{ at: "2500ms", for: "100ms", kill: "kv" }] })).toEqual(["fail", 11]);
});

test("it runs to the end if something can still fail", () => {
  expect(search({ expect: { linearizable: true, "process.defects": "== 0" } })).toEqual(["pass", 20]);
  expect(search({ services: { kv: { run: "kv.mjs", state: "etcd" } } })).toEqual(["pass", 20]);
});
