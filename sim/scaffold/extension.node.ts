/** `splitbrain new extension NAME`: a copy of a bundled example of `extend`, and a scenario for it. */
import { existsSync, readFileSync } from "node:fs";
import { packagePath } from "../platform/package.node.ts";

const DEFAULT = "commit-gossip";

const pathOf = (example: string): string => packagePath("scenarios", "extensions", `${example}.ts`);

const scenarioFor = (name: string): string => `version: 2
name: ${name} survives a leader crash
protocol: ./${name}.ts
nodes: 3
duration: 6s
workload: { clients: 3, rate: 50/s }
faults:
  - { at: 2s, for: 1s, crash: leader }
expect:
  linearizable: true
`;

/** Any name that is not an example's gets the default one. */
export function extensionFiles(name: string): { readonly name: string; readonly text: string }[] {
  const example = existsSync(pathOf(name)) ? name : DEFAULT;
  const source = readFileSync(pathOf(example), "utf8").replaceAll("\r\n", "\n");
  return [
    { name: `${name}.ts`, text: source.replace(`name: "${example}"`, `name: "${name}"`) },
    { name: `${name}.yaml`, text: scenarioFor(name) },
  ];
}
