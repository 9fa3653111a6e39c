/** The type that declares what invariants can read of a bundled protocol's state, such as `RaftShown`. */
import type { AnyProtocol } from "../../protocol.ts";
import { baseChecksOf } from "../../protocol/invariants/bundled.ts";
import generatedNestedFields from "./nested-fields.json" with { type: "json" };
import generatedFields from "./state-fields.json" with { type: "json" };

/** By type, from `npm run docs`. In a name, `N` stands for a number and `NAME` for any text. */
const FIELDS: { readonly [type: string]: readonly string[] } = generatedFields;
/** The names of the fields of all records inside those. */
const NESTED_FIELDS: typeof FIELDS = generatedNestedFields;

/** A type is named after its protocol, or else after the family: `crdt-or-set` has `CrdtShown`. */
export function stateTypeName(bundledName: string): string | undefined {
  const letters = bundledName.toLowerCase().replace(/[^a-z]/g, "");
  const fitting = Object.keys(FIELDS).filter((type) => letters.startsWith(type.replace(/Shown$/, "").toLowerCase()));
  return fitting.sort((a, b) => b.length - a.length)[0];
}

/** The declared fields of a bundled protocol, or of a variant's base. Empty for other protocols. */
export function declaredFields(protocol: AnyProtocol, table = FIELDS): readonly string[] {
  const base = baseChecksOf(protocol);
  const type = base && stateTypeName(base.name);
  return type === undefined ? [] : table[type]!;
}

/** Whether the state's type has the last field of a path such as `log[…].term`. Any of its records may have it. */
export function declaresField(protocol: AnyProtocol, path: string): boolean {
  const steps = path.split(".");
  const declared = declaredFields(protocol, steps.length > 1 ? NESTED_FIELDS : FIELDS);
  return declared.some((name) => namesField(name, steps.at(-1)!));
}

/** Whether a declared name stands for the field, as `shard-N/term` does for `shard-2/term`. */
export function namesField(declared: string, field: string): boolean {
  const pattern = declared.replace(/\bNAME\b/, ".+").replace(/\bN\b/, "\\d+");
  return new RegExp(`^${pattern}$`).test(field);
}
