/** `splitbrain new architecture NAME`: a copy of a bundled architecture, broken and fixed. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { packagePath } from "../platform/package.node.ts";

const DEFAULT = "dual-write";
/** These describe the example, and would be wrong once it is edited. */
const PROSE = /^(name|description|question):.*\n( .*\n)*/gm;

const asTemplate = (text: string): string => text.replace(PROSE, "");

const pathOf = (file: string): string => packagePath("scenarios", "architectures", file);

export const architectureExamples = (): string[] =>
  readdirSync(pathOf("."))
    .flatMap((file) => /^(.*)-fixed\.yml$/.exec(file)?.[1] ?? [])
    .sort();

/** Any name that is not an example's gets the default one. The scenarios come last, the broken one first. */
export function architectureFiles(name: string): { readonly name: string; readonly text: string }[] {
  const example = architectureExamples().includes(name) ? name : DEFAULT;
  return [".ts", "-fixed.ts", ".yml", "-fixed.yml"]
    .filter((ending) => existsSync(pathOf(example + ending)))
    .map((ending) => {
      const text = readFileSync(pathOf(example + ending), "utf8").replaceAll("\r\n", "\n");
      return { name: name + ending.replace(".yml", ".yaml"), text: asTemplate(text).replaceAll(example, name) };
    });
}
