/** Checks a result against `schema/result.json`. */
import { Ajv } from "ajv";
import { expect } from "vitest";
import { read } from "../house/source.ts";

export const schema = JSON.parse(read(".dist/schema/result.json"));
const ajv = new Ajv({ allowUnionTypes: true });

/** An object without `properties`, such as a story, is described as a whole. */
export function undescribed(value: any, of: any, path = ""): string[] {
  if (Array.isArray(value)) return of.items ? value.flatMap((item) => undescribed(item, of.items, `${path}[]`)) : [];
  if (typeof value !== "object" || value === null || !(of.properties ?? of.additionalProperties)) return [];
  return Object.entries(value).flatMap(([name, field]) => {
    const known = of.properties?.[name] ?? of.additionalProperties;
    return known ? undescribed(field, known, `${path}.${name}`) : [`${path}.${name}`];
  });
}

export function expectInSchema(result: unknown, of = schema): void {
  const validate = ajv.compile(of);
  expect([...new Set(undescribed(result, of))]).toEqual([]);
  expect(validate(result) ? [] : validate.errors).toEqual([]);
}
