/** The values of `--set`, for a report's header. */
import { withoutSecrets } from "../../scenario/reading/secrets.ts";
import { paragraph, type Terminal } from "./terminal.ts";

export const overrideText = (set: readonly string[]): string => `with ${set.map(withoutSecrets).join(", ")}`;

export function overrideLines(
  set: readonly string[] | undefined,
  { paint, columns }: Pick<Terminal, "paint" | "columns">,
): string[] {
  if (set === undefined || set.length === 0) return [];
  return paragraph(overrideText(set), columns)
    .split("\n")
    .map((line) => paint.dim(line));
}
