/** `schema/result.json` accepts real results, and describes each of their fields. */
import { Ajv } from "ajv";
import { expect, test } from "vitest";
import { bundledScenarios } from "../../sim/scenario/bundled.ts";
import { isNightly } from "../cases.ts";
import { read } from "../house/source.ts";
import { emptyFolder, splitbrain } from "./cli.ts";

const schema = JSON.parse(read(".dist/schema/result.json"));
const validate = new Ajv({ allowUnionTypes: true }).compile(schema);

/** An object without `properties`, such as a story, is described as a whole. */
function undescribed(value: any, of: any, path = ""): string[] {
  if (Array.isArray(value)) return of.items ? value.flatMap((item) => undescribed(item, of.items, `${path}[]`)) : [];
  if (typeof value !== "object" || value === null || !(of.properties ?? of.additionalProperties)) return [];
  return Object.entries(value).flatMap(([name, field]) => {
    const known = of.properties?.[name] ?? of.additionalProperties;
    return known ? undescribed(field, known, `${path}.${name}`) : [`${path}.${name}`];
  });
}

test("a field that the schema lacks is found, also inside a list", () => {
  expect(undescribed({ seed: 1, faults: [{ name: "a", colour: 1 }], other: 1 }, schema)).toEqual([
    ".faults[].colour",
    ".other",
  ]);
});

async function expectDescribed(words: readonly string[], cwd = emptyFolder()): Promise<void> {
  const result = JSON.parse((await splitbrain(["run", ...words, "--json"], { cwd })).stdout);
  expect([...new Set(undescribed(result, schema))]).toEqual([]);
  expect(validate(result) ? [] : validate.errors).toEqual([]);
}

const SAMPLE = ["replica-set/rollback", "crdt/counts-while-apart", "architectures/dual-write", "raft/saturated-leader"];

test.each(isNightly ? [...new Set([...SAMPLE, ...Object.keys(bundledScenarios)])] : SAMPLE)("%s", (name) =>
  expectDescribed([name]),
);

test("the template of services", async () => {
  const cwd = emptyFolder();
  await splitbrain(["new", "services", "shop"], { cwd });
  await expectDescribed(["shop.yaml"], cwd);
});
