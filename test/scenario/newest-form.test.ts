/** A generated scenario is saved in the newest version, and is still the same run with the same checks. */
import { expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { readData, writeData } from "../../sim/campaign/shrink/data.ts";
import { swarmPlan, swarmScenario } from "../../sim/campaign/swarm/plan.ts";
import { run } from "../../sim/index.ts";
import { load } from "../../sim/scenario/load.ts";
import { NEWEST_VERSION } from "../../sim/scenario/versions/defaults.ts";
import { inNewestForm } from "../../sim/scenario/versions/newest.ts";
import { cases, slow } from "../cases.ts";
import { testedProtocols } from "../registry.ts";

const parse = (text: string) => load({ text, file: "-", protocols });

test.each(testedProtocols)("a generated scenario for %s keeps its checks", slow, (name) => {
  for (let seed = 1; seed <= cases(3); seed += 1) {
    const generated = swarmScenario(swarmPlan(name, protocols), { index: 0, seed }, protocols);
    const text = inNewestForm(writeData(readData(generated.source)), parse);

    expect(readData(text)["version"], text).toBe(NEWEST_VERSION);
    expect(text).not.toContain("guarantees");
    expect(parse(text).expect).toEqual(generated.expect);
    expect(parse(text).promised).toEqual([]);
  }
});

test("the file states the settings that the older version chose", () => {
  const older = `version: 1
protocol: raft
nodes: 5
workload: { rate: 5/s }
faults: [{ at: 2s, for: 1s, partition: [n1, n2] }, { at: 4s, for: 1s, skew: { nodes: n3, by: 1s } }]
expect: { progress: true }
guarantees: off
`;
  const text = inNewestForm(older, parse, parse(older.replace("progress", "linearizable")));
  expect(readData(text)).toMatchObject({
    version: 2,
    duration: "10s",
    workload: { from: "0s" },
    faults: [{ others: "isolated" }, { skew: { reset: false } }],
  });
  expect(readData(text)["expect"]).toEqual({ progress: true, converged: "off" });
  expect(readData(inNewestForm(older, parse))["expect"]).toEqual({
    progress: true,
    linearizable: "off",
    converged: "off",
  });
  expect(run(text).events).toBe(run(older).events);
});

test.each([
  "{ at: 1s, for: 1s, skew: { nodes: random, by: 1s } }",
  "{ at: 1s, for: 100ms..1s, skew: { nodes: n3, by: 1s } }",
  "{ at: 1s, for: 1s, partition: [follower, n1] }",
])("a file stays in version 1 if a further setting would change what %s samples", (fault) => {
  const older = `version: 1\nprotocol: raft\nnodes: 5\nduration: 3s\nworkload: { rate: 5/s }\nfaults: [${fault}]\n`;
  expect(inNewestForm(older, parse)).toBe(older);
});
