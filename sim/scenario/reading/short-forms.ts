/**
 * Expands short forms in a scenario's YAML tree, in place, so that hunts, shrinking and `--set` see only the full ones:
 *
 *     keys: 10                     keys: { count: 10 }
 *     keys: sequential             keys: { distribution: sequential }
 *     operations: [read, write]    operations: { read: 1, write: 1 }
 *     expect: [linearizable]       expect: { linearizable: true }
 *     converged: 2s                converged: { within: 2s }
 *
 * Short names of metrics become full ones too. New nodes keep the source position of what was written, for errors.
 * After any change the document `isOverridden`: its tree no longer matches the file's text.
 */
import { isMap, isScalar, isSeq, Pair, YAMLMap, type Node } from "yaml";
import { fullMetricName } from "../../metrics/short-names.ts";
import type { ScenarioDocument } from "./document.ts";
import { rewriteSpellings, scalarAt } from "./spellings.ts";

/** The entries of the full form, or undefined if the value is no short form. `written` may be an alias of `value`. */
type Expansion = (value: Node, written: Node) => Pair[] | undefined;

const keysExpansion: Expansion = (value, written) => {
  if (!isScalar(value) || value.value === null) return undefined;
  const isName = typeof value.value === "string" && /^[a-z]/i.test(value.value);
  return [new Pair(scalarAt(isName ? "distribution" : "count", written), written)];
};

const deadlineExpansion: Expansion = (value, written) => {
  const isDuration = isScalar(value) && typeof value.value === "string" && /^\d/.test(value.value);
  return isDuration ? [new Pair(scalarAt("within", written), written)] : undefined;
};

/** Expands a list of names to a map in which each name has this value. */
function listExpansion(valueOfEach: unknown): Expansion {
  return (list) => {
    // A list with an anchor stays, because its aliases need it.
    if (!isSeq(list) || list.anchor !== undefined) return undefined;
    const names = list.items;
    if (names.length === 0 || !names.every(isScalar)) return undefined;
    return names.map((name) => new Pair(name, scalarAt(valueOfEach, name)));
  };
}

const pairIn = (map: unknown, name: string): Pair | undefined =>
  isMap(map) ? map.items.find(({ key }) => isScalar(key) && key.value === name) : undefined;

/** `isOverride`: a short name replaces the same metric under its full name. In a file, that is a duplicate key. */
export function expandShortForms(document: ScenarioDocument, isOverride = false): void {
  const child = (map: unknown, name: string): Node | null => document.resolve(pairIn(map, name)?.value);
  const { root } = document;
  if (!isOverride) {
    const hasRewritten = rewriteSpellings(root);
    if (hasRewritten) document.isOverridden = true;
  }

  const workload = child(root, "workload");
  expand(document, pairIn(workload, "keys"), keysExpansion);
  expand(document, pairIn(workload, "operations"), listExpansion(1));

  // An incident's `cured` has the same form as `expect`.
  const expectPairs = [pairIn(root, "expect"), pairIn(child(root, "incident"), "cured")];
  for (const pair of expectPairs) {
    expand(document, pair, listExpansion(true));
    const checks = document.resolve(pair?.value);
    for (const name of ["converged", "progress", "recovers"]) expand(document, pairIn(checks, name), deadlineExpansion);
    renameMetrics(document, checks, isOverride);
  }

  const goals = child(root, "sometimes");
  if (!isSeq(goals)) return;
  for (const goal of goals.items) renameMetrics(document, document.resolve(goal), isOverride);
}

/** Replaces the pair's value with a map, if it is a short form. */
function expand(document: ScenarioDocument, pair: Pair | undefined, expansion: Expansion): void {
  const value = document.resolve(pair?.value);
  if (pair === undefined || value === null) return;
  const written = pair.value as Node;
  const items = expansion(value, written);
  if (items === undefined) return;
  pair.value = Object.assign(new YAMLMap(), { items, range: written.range, flow: true });
  const origin = document.originOf(written);
  if (origin !== undefined) document.setOrigin(pair.value, origin);
  document.isOverridden = true;
}

/** Replaces the short names of metrics among the map's keys. */
function renameMetrics(document: ScenarioDocument, map: Node | null, isOverride: boolean): void {
  if (!isMap(map)) return;
  for (const { key, value } of map.items) {
    // `convergence: true` is meant as a check, not a metric. It stays, so that the error for an unknown key names the
    // check.
    const isBoolean = isScalar(value) && typeof value.value === "boolean";
    if (!isScalar(key) || isBoolean) continue;
    const fullName = fullMetricName(String(key.value));
    if (fullName === String(key.value)) continue;

    const replaced = isOverride ? pairIn(map, fullName) : undefined;
    map.items = map.items.filter((pair) => pair !== replaced);
    key.value = fullName;
    document.isOverridden = true;
  }
}
