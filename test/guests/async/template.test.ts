import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { nodeScenarioTemplate, nodeTemplate, serviceTemplate } from "../../../sim/scaffold/async-node.node.ts";
import { folders, load, simulate } from "./support.ts";

const fill = (template: string): string => template.replaceAll("NAME", "kv");
const folder = folders()({
  "kv.ts": fill(nodeTemplate),
  "kv-service.mjs": fill(serviceTemplate),
  "kv.yaml": fill(nodeScenarioTemplate),
});

test("the service of `new node` loses an acknowledged write only without fsync", () => {
  const { protocol: _, ...scenario } = parse(readFileSync(join(folder, "kv.yaml"), "utf8"));
  const node = load(join(folder, "kv.ts"));
  const script = [
    { at: "10ms", client: "c1", write: "k1", to: "n2" },
    { at: "500ms", client: "c1", read: "k1", to: "n3" },
  ];
  const crash = { workload: { clients: 1, script }, faults: [{ at: "100ms", for: "100ms", crash: "all" }] };
  const verdicts = [true, false].map((fsync) => simulate(node, { ...scenario, ...crash, options: { fsync } }).verdict);
  expect(verdicts).toEqual(["pass", "fail"]);
});
