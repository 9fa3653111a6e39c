/** What invariants can read of a bundled protocol's state, as `npm run docs` read it from the declared types. */
import { stateTypeName } from "../scenario/protocol/state-type.ts";
import type { Listed, StateType } from "./entry.ts";
import generatedSummaries from "./rule-summaries.json" with { type: "json" };
import generatedTypes from "./state-types.json" with { type: "json" };

const TYPES: { readonly [type: string]: Omit<StateType, "type"> } = generatedTypes;

export function stateOf(bundledName: string): StateType {
  const type = stateTypeName(bundledName);
  if (type === undefined) throw new RangeError(`protocols/types.ts has no state type for ${bundledName}`);
  return { type, ...TYPES[type]! };
}

const RULE_SUMMARIES: { readonly [type: string]: { readonly [rule: string]: string } } = generatedSummaries;

/** A bundled protocol's rules, each with its parameters and its comment. */
export function withSummaries(rules: readonly Listed[], bundledName: string): Listed[] {
  const type = stateTypeName(bundledName)?.replace(/Shown$/, "Rules");
  const summaries = RULE_SUMMARIES[type ?? ""] ?? {};
  return rules.map(({ name }) => ({ name, summary: summaries[name] ?? "" }));
}
