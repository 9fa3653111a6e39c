/** The committed report of the public surface is current. `npm run surface` rewrites it; see test/README.md. */
import { expect, test } from "vitest";
import { commands } from "../../sim/cli/commands/index.ts";
import { read } from "../house/source.ts";
import { fieldsOf } from "./fields.ts";

const schemaLines = (name: string) => fieldsOf(JSON.parse(read(`.dist/schema/${name}.json`)), name);
const expectReport = (name: string, lines: readonly string[]) =>
  expect(`${lines.join("\n")}\n`, "run `npm run surface`").toMatchFileSnapshot(`report/${name}.txt`);

test("the report has every command and flag", async () => {
  const lines = commands.flatMap(({ name, usage, options }) => [
    usage,
    ...Object.entries(options).map(([flag, { type, choices, default: value, alias }]) =>
      [name, `--${flag}`, alias, choices?.join("|") ?? type, value !== undefined && `default ${value}`]
        .filter(Boolean)
        .join(" "),
    ),
  ]);
  await expectReport("flags", lines.toSorted());
});

test("the report has every key of a scenario", () => expectReport("scenario-keys", schemaLines("scenario")));

test("the report has every field of a result and a verdict", () =>
  expectReport("json-fields", ["result", "verdict"].flatMap(schemaLines)));

test("a schema's lines show nested fields, alternatives, defaults and required keys", () => {
  const delay = { anyOf: [{ type: "string" }, { const: 0 }], default: "1s" };
  const links = { type: "array", items: { properties: { delay }, required: ["delay"] } };
  expect(fieldsOf({ type: "object", properties: { links } }, "s")).toEqual([
    "s.links: array",
    's.links[].delay: 0 | default "1s" | required | string',
    "s.links[]:",
    "s: object",
  ]);
});
