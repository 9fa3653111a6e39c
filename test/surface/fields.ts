/** A JSON Schema as one line for each field: its path, and the values that it takes. */

interface Schema {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly default?: unknown;
  readonly required?: readonly string[];
  readonly properties?: { readonly [name: string]: Schema };
  readonly additionalProperties?: Schema | boolean;
  readonly items?: Schema | readonly Schema[];
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly allOf?: readonly Schema[];
  readonly if?: Schema;
  readonly then?: Schema;
  readonly definitions?: { readonly [name: string]: Schema };
}

export function fieldsOf(schema: Schema, name: string): string[] {
  const facts = new Map<string, Set<string>>();
  const visit = (part: Schema, path: string): void => {
    facts.set(path, new Set([...(facts.get(path) ?? []), ...factsOf(part)]));
    for (const [child, childPath] of childrenOf(part, path)) visit(child, childPath);
  };
  visit(schema, name);
  return [...facts].map(([path, known]) => `${path}: ${[...known].toSorted().join(" | ")}`.trimEnd()).toSorted();
}

function factsOf(schema: Schema): string[] {
  const values = schema.enum ?? (schema.const === undefined ? undefined : [schema.const]);
  return [
    ...(values?.map((value) => JSON.stringify(value)) ?? [schema.type ?? []].flat()),
    ...(schema.$ref === undefined ? [] : [schema.$ref]),
    ...(schema.default === undefined ? [] : [`default ${JSON.stringify(schema.default)}`]),
  ];
}

function childrenOf(schema: Schema, path: string): (readonly [Schema, string])[] {
  const { properties = {}, definitions = {}, additionalProperties, required = [] } = schema;
  const alternatives = [schema.anyOf, schema.oneOf, schema.allOf].flatMap((list) => list ?? []);
  const condition = Object.values(schema.if?.properties ?? {}).map((field) => field.const ?? field.enum);
  return [
    ...Object.entries(properties).map(([key, field]) => [field, `${path}.${key}`] as const),
    ...required.map((key) => [{ type: "required" }, `${path}.${key}`] as const),
    ...Object.entries(definitions).map(([key, field]) => [field, `#/definitions/${key}`] as const),
    ...[schema.items ?? []].flat().map((item) => [item, `${path}[]`] as const),
    ...alternatives.map((alternative) => [alternative, path] as const),
    ...(typeof additionalProperties === "object" ? [[additionalProperties, `${path}.*`] as const] : []),
    ...(schema.then === undefined ? [] : [[schema.then, `${path}(${condition.join()})`] as const]),
  ];
}
