/** Checks what a test module exports. A misspelt name would be a check that never runs. */
import { didYouMean } from "../../scenario/reading/diagnostics.ts";

/** The `typeof` of each export. */
export type Exports = { readonly [name: string]: string };

const KNOWN: Exports = { setup: "function", client: "function", check: "function" };
const NAMES = Object.keys(KNOWN);
const LIST = "A test exports `setup`, `client` and `check`.";

export function problemWithExports(exports: Exports): readonly [message: string, hint: string] | undefined {
  for (const [name, type] of Object.entries(exports)) {
    if (Object.hasOwn(KNOWN, name) && type !== KNOWN[name])
      return [`the test's export \`${name}\` has the type ${type}, not ${KNOWN[name]}`, LIST];
    if (!Object.hasOwn(KNOWN, name) && type === "function")
      return [
        `the test exports \`${name}\`, which would never be called${didYouMean(name, NAMES)}`,
        `${LIST} Remove \`export\` from a helper, or move it to another file.`,
      ];
  }
  if ("client" in exports || "check" in exports) return undefined;
  return [
    "the test exports neither `client` nor `check`",
    "Export at least one: export async function client({ id, iteration }) { … }",
  ];
}
