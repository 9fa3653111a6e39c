/** Adjusts the paths in `options.properties` (a real system's configuration files) when `keep` moves a scenario. */
import { existsSync } from "node:fs";
import { relative, resolve, sep } from "node:path";
import { isPair, visit } from "yaml";
import { ScenarioDocument } from "../../scenario/reading/document.ts";

/** Matches `options.properties`, also in a part's options and in an experiment's cells. */
const FILES_KEY = /(^|\.)options\.(.+\.)?properties$/;

/**
 * The text with its files' paths starting at `folder`, or undefined if it names no file. A file that is not in `from`
 * may be in the current folder, because `--set` named it.
 */
export function withConfigurationPaths(text: string, from: string, folder: string): string | undefined {
  const { yaml } = new ScenarioDocument(text, "");
  let hasFiles = false;
  visit(yaml, {
    Scalar(role, node, parents) {
      const keys = parents.filter(isPair).map(({ key }) => String(key));
      if (role === "key" || !FILES_KEY.test(keys.join("."))) return;
      const path = [from, "."].map((base) => resolve(base, String(node.value))).find(existsSync);
      if (path === undefined) return;
      node.value = relative(folder, path).split(sep).join("/");
      hasFiles = true;
    },
  });
  return hasFiles ? yaml.toString({ lineWidth: 0 }) : undefined;
}
