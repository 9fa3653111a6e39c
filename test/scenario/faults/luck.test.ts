import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { withLuck, type Luck } from "../../../sim/scenario/cluster/luck.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import type { TraceEvent } from "../../../sim/trace/event.ts";
import { startRun } from "../../runs.ts";

const text = `version: 1
protocol: raft
nodes: 3
duration: 2s
workload: { clients: 2, rate: 50/s }
faults: [{ at: 500ms..1500ms, for: 200ms, isolate: leader }]
`;

/** Every event of a run as a line, and its digest. `steps`: how many it takes at a time. */
function runWith(
  luck: string,
  steps = Infinity,
  again?: Luck,
): { readonly lines: readonly string[]; readonly digest: string } {
  const lines: string[] = [];
  const event = ({ time, kind, node, peer, name }: TraceEvent): void =>
    void lines.push(`${time} ${kind} ${node} ${peer} ${name}`);
  const scenario = parseScenario(text + luck, {
    file: "luck.yaml",
    protocols: (name) => protocols[name],
    protocolNames: Object.keys(protocols),
  });
  const run = startRun(again === undefined ? scenario : withLuck(scenario, again), { sinks: [{ event }] });
  while (run.advance(steps));
  return { lines, digest: run.finish().result.digest };
}

const timeOf = (line = ""): number => Number(line.split(" ")[0]);

test("other luck leaves a run as it was up to its moment, and changes it from there", () => {
  const [usual, other, third] = [
    runWith(""),
    runWith("luck: { from: 1s, seed: 7 }"),
    runWith("luck: { from: 1s, seed: 8 }"),
  ];
  const parting = usual.lines.findIndex((line, at) => line !== other.lines[at]);
  expect(timeOf(usual.lines[parting])).toBeGreaterThan(1e9);
  expect(usual.lines.filter((line) => timeOf(line) <= 1e9)).toEqual(other.lines.filter((line) => timeOf(line) <= 1e9));
  expect(third.digest).not.toBe(other.digest);
  // When the fault begins was drawn before.
  const faultOf = ({ lines }: typeof usual): string | undefined => lines.find((line) => line.includes(" fault "));
  expect(faultOf(other)).toBe(faultOf(usual));
});

test("the same luck gives the same run, however it is cut into steps", () => {
  expect(runWith("luck: { from: 1s, seed: 7 }", 100).digest).toBe(runWith("luck: { from: 1s, seed: 7 }").digest);
});

test("luck may change again: the run stays as it was up to the second moment, and an earlier one takes the place of what came later", () => {
  const luck = "luck: { from: 500ms, seed: 7 }";
  const [once, twice] = [runWith(luck), runWith(luck, Infinity, { fromNs: 1e9, seed: 9 })];
  expect(twice.lines.filter((line) => timeOf(line) <= 1e9)).toEqual(once.lines.filter((line) => timeOf(line) <= 1e9));
  expect(twice.digest).not.toBe(once.digest);
  expect(runWith(luck, Infinity, { fromNs: 2e8, seed: 9 }).digest).toBe(
    runWith("luck: { from: 200ms, seed: 9 }").digest,
  );
});

test("a list says the same in the scenario's file, in any order", () => {
  const inFile = runWith("luck: [{ from: 1s, seed: 9 }, { from: 500ms, seed: 7 }]");
  expect(inFile.digest).toBe(runWith("luck: { from: 500ms, seed: 7 }", Infinity, { fromNs: 1e9, seed: 9 }).digest);
});
