/** The three pages of the tutorial, which build one module: the first shows it, and `diff` blocks edit it. */
import { textsOf } from "./pages.ts";

export const TUTORIAL = ["first-protocol", "first-contract", "first-hunt"].map(
  (name) => `scenarios/manual/start/${name}.md`,
);

/** Applies a `diff` block, whose hunks are separated by `@@`. Throws unless each hunk fits exactly one place. */
export function patched(source: string, diff: string): string {
  let result = source;
  for (const hunk of diff.split("@@\n")) {
    const lines = hunk.trimEnd().split("\n");
    const without = (sign: string): string =>
      lines.flatMap((line) => (line.startsWith(sign) ? [] : `${line.slice(1)}\n`)).join("");

    const pieces = result.split(without("+"));
    if (pieces.length !== 2) throw new Error(`this hunk fits ${pieces.length - 1} places:\n${hunk}`);
    result = pieces.join(without("-"));
  }
  return result;
}

const [FIRST_STORE = ""] = textsOf(TUTORIAL[0]!, "ts");
const DIFFS = TUTORIAL.flatMap((page) => textsOf(page, "diff"));
const storeAfter = (edits: number): string => DIFFS.slice(0, edits).reduce(patched, FIRST_STORE);

/** The source of `store.ts`, at the stages that other tests use. */
export const STORE = { withoutContract: storeAfter(0), withContract: storeAfter(1), fixed: storeAfter(3) };
