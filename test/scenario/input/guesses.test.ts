/** What people write before they read the reference either works, or gets an error that leads to what does. */
import Ajv from "ajv";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { protocols } from "../../../protocols/index.ts";
import { readData } from "../../../sim/campaign/shrink/data.ts";
import { scenarioShape } from "../../../sim/scenario/format/index.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import { ScenarioDocument } from "../../../sim/scenario/reading/document.ts";
import { exampleOf, faultExample } from "../../../sim/scenario/reading/examples.ts";
import { scenarioJsonSchema } from "../../../sim/scenario/reading/json-schema.ts";
import { Reader } from "../../../sim/scenario/reading/reader.ts";
import { readers } from "../../../sim/scenario/reading/readers.ts";
import type { FileShape } from "../../../sim/scenario/reading/shape.ts";
import { USUAL_WORDS } from "../../../sim/scenario/reading/usual-words.ts";
import { slow } from "../../cases.ts";
import { bundledContext } from "../bundled.ts";
import { mistakesIn } from "../support.ts";
import { NEAREST_PROTOCOLS } from "../../../sim/scenario/presets/names.ts";

const raft = (rest: string): string => `version: 1\nprotocol: raft\n${rest}`;
const errorsOf = (rest: string) => mistakesIn(raft(rest), bundledContext);
const isValid = new Ajv({ strict: false }).compile(scenarioJsonSchema([protocols["raft"]!]));

test.each([
  ["workload: { keys: 10 }", "workload: { keys: { count: 10 } }"],
  ["nodes: &n 5\nworkload: { keys: *n }", "nodes: 5\nworkload: { keys: { count: 5 } }"],
  ["workload:\n  keys: zipf(0.9) # hot", "workload: { keys: { distribution: zipf(0.9) } }"],
  ["workload: { operations: [read, cas] }", "workload: { operations: { read: 1, cas: 1 } }"],
  ["expect:\n  # both\n  - linearizable # strong\n  - converged", "expect: { linearizable: true, converged: true }"],
  ["expect: { converged: 2s }", "expect: { converged: { within: 2s } }"],
  ['expect: { throughput: "> 5/s", p99: "< 1s" }', 'expect: { operations.perSecond: "> 5/s", latency.p99: "< 1s" }'],
  ['expect: { p99.99: "< 1s", p5.5: "< 1s" }', 'expect: { latency.p9999: "< 1s", latency.p055: "< 1s" }'],
  [
    'expect: { election.time.median: "< 1s", p100: "< 1s" }',
    'expect: { election.time.p50: "< 1s", latency.max: "< 1s" }',
  ],
  ['sometimes: [{ elections: "> 1" }]', 'sometimes: [{ elections.started: "> 1" }]'],
])("%j is stored in full, and the schema accepts both forms", (short, full) => {
  const expected = parse(raft(full));
  expect(parse(parseScenario(raft(short), bundledContext).source)).toEqual(expected);
  expect(readData(raft(short))).toEqual(expected);
  expect([isValid(parse(raft(short))), isValid(expected)]).toEqual([true, true]);
});

test("short forms work with --set and in an experiment", () => {
  const overrides = [
    { path: "expect.throughput", value: "> 7/s" },
    { path: "workload.keys.distribution", value: "sequential" },
  ];
  const text = raft('workload: { keys: 10 }\nexpect: { throughput: "> 5" }');
  const scenario = parseScenario(text, { ...bundledContext, overrides });
  expect(parse(scenario.source).workload.keys).toEqual({ count: 10, distribution: "sequential" });
  expect(scenario.expect.slice(1)).toMatchObject([{ metric: "operations.perSecond", value: 7 }]);
  const sweep = raft("experiment: { vary: { workload.keys: [1, 9] }, measure: [throughput, p90] }");
  expect(parseScenario(sweep, bundledContext).experiment?.measure).toEqual(["operations.perSecond", "latency.p90"]);
});

test.each([
  ["assert: [linearizable]", "expect: { linearizable: true }"],
  ["cluster:\n  size: 5 # odd", "nodes: 5"],
  ["regions: { us: 2, eu: 1 }", "nodes: { us: 2, eu: 1 }"],
  ["clients: 4", "workload: { clients: 4 }"],
  ["workload:\n  qps: 50\nclients: 4", "workload: { rate: 50/s, clients: 4 }"],
  ["workload: { rate: 50, readRatio: 0.999 }", "workload: { rate: 50/s, operations: { read: 99.9, write: 0.1 } }"],
  ["workload: { writes: 20% }", "workload: { operations: { read: 80, write: 20 } }"],
  ["workload: { mix: [read] }", "workload: { operations: { read: 1 } }"],
  ["network: { latency: { max: 9ms, min: 1ms }, drop: 5% }", "network: { latency: 1ms..9ms, loss: 5% }"],
  [
    'expect: { consistency: linearizable, latency: { p99.9: "< 1s" } }',
    'expect: { linearizable: true, latency.p999: "< 1s" }',
  ],
  ["faults: random", "faults: [{ random: {} }]"],
  [
    "faults: [{ duration: 3s, groups: [n1, rest], at: 1s, type: partition }, { at: 2s, heal: true }]",
    "faults: [{ at: 1s, for: 3s, partition: [n1, rest] }, { at: 2s, heal: all }]",
  ],
  [
    "faults: [&f { type: pause, node: n1, at: 1s, duration: 1s }, { <<: *f, at: 3s }]",
    "faults: [{ pause: n1, at: 1s, for: 1s }, { pause: n1, at: 3s, for: 1s }]",
  ],
])("the spelling %j is stored as ours", (guess, ours) => {
  const stored = (rest: string): unknown => parse(parseScenario(raft(rest), bundledContext).source);
  expect(stored(guess)).toEqual(stored(ours));
  expect(readData(raft(guess))).toEqual(parse(raft(ours)));
});

test("a protocol's options may be next to its name, and the version may be missing", () => {
  for (const options of ["preVote: true", "options: { preVote: true }"]) {
    const { source } = parseScenario(`protocol: { name: raft, ${options} }`, bundledContext);
    expect(parse(source)).toMatchObject({ version: 2, protocol: "raft", options: { preVote: true } });
  }
});

test.each([
  ["workload: { keys: 0 }", 19, "the minimum is 1"],
  ['expect: { p99: "< 1s", latency.p99: "< 2s" }', 24, "duplicate key"],
  ["expect: [linearisable]", 10, "`linearizable`?"],
  ["expect: { convergence: true }", 11, "converged: true"],
  ['expect: { read.p95: "< 1s" }', 11, "latency.read.p95"],
  ["matrix: { nodes: [3, 5] }", 1, "experiment: { vary:"],
  ["experiment: { nodes: [3, 5] }", 15, "vary: { nodes:"],
  ["clients: 3\nworkload: { clients: 4 }", 1, "workload: { clients: 3 }"],
  ["assert: { linearizable: true }\nexpect: { converged: true }", 1, "`expect`?"],
  ["workload: { reads: 50 }", 13, "operations: { read:"],
  ["network: { drop: 0.05 }", 18, "0.05 is 5%"],
  ["network: { latency: { min: 1, max: 2ms } }", 21, "unit"],
  ["expect: { consistency: linearisable }", 24, "`linearizable`?"],
  ["expect: { errors: 0 }", 11, '">= 100%"'],
  ["faults: [{ type: partition, nodes: [n1, n2], at: 1s }]", 12, "partition: [minority, rest]"],
  ["network.loss: 1%", 1, "network: { loss:"],
  ["network: 50ms", 10, "{ latency:"],
  ["crash: leader", 1, "faults: [{ at: 5s"],
  ["faults: [{ type: pause, start: 1s }]", 12, "for: 2s, pause:"],
  ["faults: [{ start: 1s, crash: n1 }]", 12, "`at`?"],
  ["faults: [{ at: 1s, heal: false }]", 26, "`all`"],
])("%s has one error, with a lead", (guess, column, lead) => {
  const errors = errorsOf(guess).map((error) => [error.line, error.column, `${error.message} ${error.hint}`]);
  expect(errors).toEqual([[3, column, expect.stringContaining(lead)]]);
});

test("each usual word gets an example that is valid where the word was", () => {
  for (const [path, words] of USUAL_WORDS.filter(([key]) => key !== "protocol")) {
    const above = path.includes(".") ? `${path.split(".")[0]}:\n  ` : "";
    // A value with an anchor is not rewritten, so even an accepted spelling gets its lead.
    const [error] = errorsOf(`${above}${words.split(" ")[0]}: &value true`);
    expect(error?.hint, path).toMatch(/^for example /);
    expect(errorsOf(above + error!.hint!.replace("for example ", "")), path).toEqual([]);
  }
});

test("the name of a real system without a preset or lines of its own leads to each protocol that models it", () => {
  for (const [name, { resembles = [] }] of Object.entries(protocols))
    for (const system of resembles.filter(
      (one) => !(one.toLowerCase().replace(" ", "-") in protocols) && !NEAREST_PROTOCOLS.has(one.toLowerCase()),
    ))
      expect(mistakesIn(`version: 1\nprotocol: ${system}`, bundledContext)[0]?.hint?.split("simplified")).toEqual([
        expect.stringContaining(name),
        expect.any(String),
      ]);
});

function* examplesIn(shape: FileShape): Generator<readonly [FileShape, string]> {
  yield [shape, exampleOf(shape)];
  if (shape.type === "fields") for (const field of Object.values(shape.fields)) yield* examplesIn(field);
  if (shape.type === "list" || shape.type === "oneOrMany") yield* examplesIn(shape.of);
  if (shape.type === "either") yield* examplesIn(shape.map);
  if (shape.type === "map") yield* examplesIn(shape.values);
  if (shape.type === "fault") for (const kind of Object.entries(shape.kinds)) yield [shape, faultExample(...kind)];
}

test("the example of every key and fault of every protocol has the right shape", slow, () => {
  const seen = new Set<string>();
  for (const [name, protocol] of Object.entries(protocols))
    for (const [shape, example] of examplesIn(scenarioShape(protocol, [name]))) {
      const key = `${shape.type} ${example}`;
      // NAME stands for what the user chooses, or for a choice that this protocol does not have.
      if (seen.has(key) || example.includes("NAME")) continue;
      seen.add(key);
      const reader = new Reader(new ScenarioDocument(example, "-"), readers);
      reader.read(shape, reader.root());
      expect.soft(reader.diagnostics.map(({ message }) => `${name}, ${example}: ${message}`)).toEqual([]);
    }
  expect(seen.size).toBeGreaterThan(200);
});

test.each([
  ["kafka\nbrokers: 3", "roles: { broker: 3 }"],
  ["kafka\nworkload: { producers: 2 }", "clients: { producer: 2 }"],
  ["quorum", "did you mean `quorum-store`"],
])("protocol: %j leads to %s", (rest, lead) => {
  expect(JSON.stringify(mistakesIn(`version: 1\nprotocol: ${rest}`, bundledContext))).toContain(lead);
});
