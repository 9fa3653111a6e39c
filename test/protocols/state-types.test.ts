// @module-tag extended
/** The declared state types are complete, and `describe PROTOCOL state` is generated from them. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { stateTypeFiles } from "../../sim/cli/docs/state-types.mjs";
import { Log } from "../../sim/data/log.ts";
import { SortedMap } from "../../sim/data/sorted-map.ts";
import { run, type Invariant } from "../../sim/index.ts";
import { packagePath } from "../../sim/platform/package.node.ts";
import type { StateField, StateType } from "../../sim/reference/entry.ts";
import { stateOf } from "../../sim/reference/declared-types.ts";
import { namesField } from "../../sim/scenario/protocol/state-type.ts";

test("the generated files have the declared types; `npm run docs` updates them", { timeout: 120_000 }, () => {
  for (const [path, text] of Object.entries(stateTypeFiles(packagePath()))) {
    expect(readFileSync(packagePath(path), "utf8").replaceAll("\r\n", "\n"), path).toBe(text);
  }
});

function lastItemOf(collection: object): unknown {
  if (collection instanceof Log) return collection.last();
  if (collection instanceof SortedMap) return collection.last()?.[1];
  return Object.values(collection).at(-1);
}

/** The paths in a record that its fields do not declare. The last item of a collection stands for all. */
function undeclaredPaths(record: object, fields: readonly StateField[], state: StateType): string[] {
  return Object.entries(record).flatMap(([name, value]) => {
    const field = fields.find((declared) => namesField(declared.name, name));
    if (field === undefined) return value === undefined ? [] : [name];

    const itemType = /^(?:Log<|(?:SortedMap|Record)<\w+, )(\w+)>$|^(\w+)\[]$/.exec(field.type);
    const innerType = itemType === null ? field.type.replace(" | null", "") : (itemType[1] ?? itemType[2]);
    const inner = itemType === null || value === undefined ? value : lastItemOf(value);
    const innerFields = state.records.find((known) => known.name === innerType)?.fields;
    if (innerFields === undefined || inner === undefined || inner === null) return [];
    return undeclaredPaths(inner, innerFields, state).map((path) => `${name}.${path}`);
  });
}

test.each(Object.keys(protocols))("the state type of %s has the fields of its running nodes", (name) => {
  const state = stateOf(name);
  const undeclared = new Set<string>();
  const seen = new Set<string>();
  const required = state.fields.filter(({ optional }) => !optional).map((field) => field.name);
  const absent = new Set<string>();
  const recorder: Invariant<object> = {
    name: "fields",
    summary: "",
    begin: () => null,
    onChange(_memory, node, view) {
      const shown = view.shown(node)!;
      for (const field of Object.keys(shown)) seen.add(field);
      for (const field of required) if (!(field in shown)) absent.add(field);
      for (const path of undeclaredPaths(shown, state.fields, state)) undeclared.add(path);
      return undefined;
    },
  };

  const protocol = { ...protocols[name]!, invariants: [recorder] };
  const faults = [{ at: "800ms", for: "400ms", isolate: "random" }];
  const { violations } = run({ version: 2, protocol, duration: "2s", workload: { rate: "20/s" }, faults });

  expect(violations).toEqual([]);
  expect(seen.size).toBeGreaterThan(0);
  expect([...undeclared]).toEqual([]);
  expect([...absent], "a field that some roles lack must be optional").toEqual([]);
});

test("every field has a comment", () => {
  const uncommented = Object.keys(protocols).flatMap((name) => {
    const { type, fields } = stateOf(name);
    return fields.filter(({ summary }) => summary === "").map((field) => `${type}.${field.name}`);
  });
  expect([...new Set(uncommented)]).toEqual([]);
});
