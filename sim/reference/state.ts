/** The comments of a bundled protocol's rules, as `npm run docs` read them from the declared types. */
import { stateTypeName } from "../scenario/protocol/state-type.ts";
import type { Listed } from "./entry.ts";
import generatedSummaries from "./rule-summaries.json" with { type: "json" };

const RULE_SUMMARIES: { readonly [type: string]: { readonly [rule: string]: string } } = generatedSummaries;

/** A bundled protocol's rules, each with its parameters and its comment. */
export function withSummaries(rules: readonly Listed[], bundledName: string): Listed[] {
  const type = stateTypeName(bundledName)?.replace(/Shown$/, "Rules");
  const summaries = RULE_SUMMARIES[type ?? ""] ?? {};
  return rules.map(({ name }) => ({ name, summary: summaries[name] ?? "" }));
}
