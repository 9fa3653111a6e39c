/** Where a scenario with services has secrets. `sim/app/secrets` masks them. */
import { parseDocument } from "yaml";
import type { Scenario } from "../scenario.ts";
import { loaderOf } from "./config.ts";

/** The values in its environment files, and its Compose secrets. */
export const secretValuesOf = ({ protocol, deployment }: Scenario): readonly string[] =>
  (deployment && loaderOf(protocol)?.secretsOf(deployment)) ?? [];

/** Returns the same text if the description does not change. */
export function rewriteDescription(source: string, rewrite: (text: string) => string): string {
  const document = parseDocument(source);
  const description: unknown = document.errors.length === 0 ? document.get("description") : undefined;
  if (typeof description !== "string") return source;
  const rewritten = rewrite(description);
  if (rewritten === description) return source;
  document.set("description", rewritten);
  return document.toString({ lineWidth: 0 });
}
