/** Porcupine's test histories. They are not ours, so they live outside the repository: see test/README.md. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

const folder = process.env["SPLITBRAIN_PORCUPINE_DATA"] || undefined;

/** Why the histories cannot be read; undefined if they can. */
export const withoutPorcupineData =
  folder === undefined
    ? "set SPLITBRAIN_PORCUPINE_DATA to Porcupine's test_data folder (see test/README.md)"
    : undefined;

/** `file` is relative to `test_data`, such as `kv/c10-bad.txt`. */
export function porcupineText(file: string): string {
  return readFileSync(join(folder ?? "", file), "utf8");
}

/** The etcd logs among `SAMPLE` that Porcupine's tests expect to be linearizable. */
const LINEARIZABLE = new Set([2, 18, 38, 48, 56, 76, 80, 92, 98, 100, 102]);

/** Half of the etcd logs, and all key-value histories, whose names state their verdicts. */
const SAMPLE = /^(jepsen\/etcd_\d\d[02468]\.log|kv\/c\d+-(ok|bad)\.txt)$/;

/** Whether Porcupine's tests expect each file to be linearizable. Empty without the folder. */
export function publishedVerdicts(): { readonly [file: string]: boolean } {
  if (folder === undefined) return {};
  if (!existsSync(join(folder, "kv"))) throw new Error(`SPLITBRAIN_PORCUPINE_DATA: ${folder} has no folder named kv`);
  const files = ["jepsen", "kv"].flatMap((part) => readdirSync(join(folder, part)).map((name) => `${part}/${name}`));
  const isLinearizable = (file: string): boolean =>
    file.startsWith("kv/") ? file.endsWith("-ok.txt") : LINEARIZABLE.has(Number(/\d+/.exec(file)));
  const sample = files.filter((file) => SAMPLE.test(file)).toSorted();
  return Object.fromEntries(sample.map((file) => [file, isLinearizable(file)]));
}
