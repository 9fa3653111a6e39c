/** Public rule files belong to their authors, so tests read them from the folder in SPLITBRAIN_RULE_FILES. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

const folder = process.env["SPLITBRAIN_RULE_FILES"];

export const NO_RULE_FILES = "set SPLITBRAIN_RULE_FILES to a folder of Prometheus rule files";

/** Their texts by name. Empty without the variable. */
export const ruleFiles: Record<string, string> = Object.fromEntries(
  (folder === undefined ? [] : readdirSync(folder))
    .filter((name) => /\.ya?ml$/.test(name))
    .map((name) => [name, readFileSync(join(folder!, name), "utf8")]),
);

/** The rules of etcd's mixin. */
export const etcdRules = Object.values(ruleFiles).find((text) => text.includes("alert: etcdInsufficientMembers"));
