/** `expect` adds to the protocol's guarantees, and a scenario without a version has the newest. */
import { expect, test } from "vitest";
import { expectationName } from "../../sim/campaign/audit/audit.ts";
import { askingForPromises } from "../../sim/campaign/checks/asking.ts";
import { protocols } from "../../protocols/index.ts";
import { expectationsOf } from "../../sim/run/lean.ts";
import { textOfObject } from "../../sim/scenario/object.ts";
import { parseScenario, type ParseContext } from "../../sim/scenario/parse.ts";
import type { Scenario } from "../../sim/scenario/scenario.ts";
import { fromLink, toLink } from "../../sim/scenario/versions/release.ts";
import { bundledContext } from "./bundled.ts";

const parse = (text: string, context?: Partial<ParseContext>) => parseScenario(text, { ...bundledContext, ...context });
const namesIn = (scenario: Scenario) => expectationsOf(scenario).map(expectationName).sort();

const STORE = "protocol: primary-backup\n";
const LIMIT = 'expect: { availability: "> 50%" }\n';
const OWN = ["availability", "invariants"];

test.each([
  [LIMIT, ["availability", "converged", "invariants", "linearizable", "progress", "writes.lost"]],
  ["expect: { progress: off, writes.lost: off }", ["converged", "invariants", "linearizable"]],
  ['expect: { writes.lost: "<= 2", converged: off }', ["invariants", "linearizable", "progress", "writes.lost"]],
  [`${LIMIT}guarantees: off`, OWN],
  ["guarantees: off", ["invariants"]],
  ['expect: { writes.lost: "> 0" }', ["invariants", "writes.lost"]],
  ["expect: { linearizable: false }", ["invariants", "linearizable"]],
  [
    "options: { fencing: false }\nexpect: { linearizable: false }",
    ["converged", "invariants", "linearizable", "progress", "writes.lost"],
  ],
  [
    'expect: { availability: "< 25%" }',
    ["availability", "converged", "invariants", "linearizable", "progress", "writes.lost"],
  ],
  ['expect: { availability: "== 0%" }', ["availability", "converged", "invariants", "linearizable", "writes.lost"]],
  ["expect: { progress: false }", ["invariants", "linearizable", "progress", "writes.lost"]],
  ["options: { replication: asynchronous }", ["converged", "invariants", "progress"]],
  ["options: { replication: semi-synchronous }", ["converged", "invariants", "progress"]],
  [`${LIMIT}writtenBy: 0.17.0`, OWN],
  [`${LIMIT}writtenBy: 0.18.0`, ["availability", "converged", "invariants", "linearizable", "progress", "writes.lost"]],
])("the checks of %j", (keys, names) => {
  expect(namesIn(parse(STORE + keys))).toEqual(names);
});

test.each([
  [LIMIT, ["availability", "converged", "invariants", "linearizable", "progress", "writes.lost"]],
  ["expect: { progress: off, writes.lost: off }", ["converged", "invariants", "linearizable"]],
  [`${LIMIT}guarantees: off`, OWN],
])("a hunt of %j lists the same checks, and adds no others to them", (keys, names) => {
  const text = `${STORE}duration: 20s\n${keys}`;
  const { plan } = askingForPromises({ text, file: "s.yaml", overrides: [], mostEvents: 1 }, parse(text), protocols);
  const hunted = parse(plan.text);
  expect([namesIn(hunted), hunted.promised]).toEqual([names, undefined]);
});

test("a scenario from an older release's trace keeps its checks when it is saved again", () => {
  const stored = parse(`version: 1\n${STORE}${LIMIT}`, { writtenBy: "0.17.0" });
  expect([namesIn(stored), namesIn(parse(stored.source))]).toEqual([OWN, OWN]);
});

test("a file or an object without a version has version 2", () => {
  const { world } = parse(`version: 2\n${STORE}`);
  expect(world).not.toEqual(parse(`version: 1\n${STORE}`).world);
  expect(parse(STORE).world).toEqual(world);
  expect(parse(textOfObject({ protocol: "primary-backup" }).text).world).toEqual(world);
});

test.each([STORE + LIMIT, '{"protocol":"primary-backup","expect":{"availability":"> 50%"}}'])(
  "an old link keeps version 1 and its checks, and a new one keeps its text: %s",
  (text) => {
    const old = parse(fromLink(text));
    expect([old.world, namesIn(old)]).toEqual([parse(`version: 1\n${STORE}`).world, OWN]);
    expect(fromLink(toLink(text))).toBe(text);
  },
);
