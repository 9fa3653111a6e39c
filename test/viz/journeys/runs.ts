/** The manual's short examples, and those in this folder. */
import { readFileSync } from "node:fs";
import { joined } from "../../../viz/worker/blob.ts";
import { chunksOf } from "../../../viz/workerRun.ts";

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), "utf8");
const traces = new Map<string, Uint8Array>();

export const sourceOf = (name: string): string =>
  new RegExp(`# ${name}\\.yaml\\s(.*?)\`\`\``, "s").exec(read("../../../scenarios/manual/start/examples.md"))?.[1] ??
  read(`${name}.yaml`);

export function journeyTrace(scenario: string, source = sourceOf(scenario)): Uint8Array {
  if (!traces.has(source))
    traces.set(source, joined(chunksOf({ type: "run", scenario, source, seed: undefined }, () => {})));
  return traces.get(source)!;
}
