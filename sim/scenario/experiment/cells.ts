/**
 * An experiment's named cells, for combinations that are not a matrix. Each cell overrides settings by their paths. A
 * setting that only other cells override keeps the file's value.
 *
 * The cells are applied to one document in turn, in place. `basesOf` first saves the keys that they touch, and
 * `applyNamed` restores those before it applies each cell.
 */
import type { Node, YAMLMap } from "yaml";
import { isMap, isScalar, Pair } from "yaml";
import type { Diagnostic } from "../reading/diagnostics.ts";
import type { ScenarioDocument, Source } from "../reading/document.ts";
import { applyOverrides, applyVaried, type Override } from "../reading/overrides.ts";

/** The name of the dimension that the cells form. */
export const CELL = "cell";

/** The file's own entry for each top-level key that some cell overrides, or undefined if it has none. */
export type Bases = ReadonlyMap<string, Entry | undefined>;

type Entry = Pair<Node, Node | null>;

const rootKey = (path: string): string => path.split(".")[0] as string;

/** The original values of the top-level keys that the cells override. Call it before applying any cell. */
export function basesOf(document: ScenarioDocument, cells: readonly Node[]): Bases {
  const paths = cells.flatMap((cell) =>
    isMap(cell) ? cell.items.map(({ key }) => (isScalar(key) ? String(key.value) : "")) : [],
  );
  return new Map([...new Set(paths.map(rootKey))].map((key) => [key, pairOf(document, key)]));
}

/** Applies a cell's settings, and then the command line's overrides. Returns the errors in their paths. */
export function applyNamed(
  document: ScenarioDocument,
  bases: Bases,
  cell: Node,
  from: Source,
  overrides: readonly Override[],
): Diagnostic[] {
  // Undo the previous cell.
  removeNamed(document, bases);
  for (const base of bases.values()) {
    if (base !== undefined) {
      (document.root as YAMLMap).items.push(new Pair(base.key, base.value && copyOf(document, base.value)));
    }
  }

  const settings = isMap(cell) ? cell.items : [];
  const errors = settings.flatMap(({ key, value }) => {
    const setting = document.resolve(value);
    if (!isScalar(key) || setting === null) return [];
    const source = document.originOf(value) ?? from;
    return applyVaried(
      document,
      String(key.value),
      { value: copyOf(document, setting), from: source },
      { key, source: from },
    );
  });

  const given = overrides.filter(({ path }) => bases.has(rootKey(path)));
  return [...errors, ...applyOverrides(document, given)];
}

/** Removes every top-level key that some cell overrides. */
export function removeNamed(document: ScenarioDocument, bases: Bases): void {
  if (!isMap(document.root)) return;
  for (const key of bases.keys()) {
    document.root.items = document.root.items.filter((pair) => !(isScalar(pair.key) && pair.key.value === key));
  }
}

/** The document's current values for the keys that cells override. */
export function settingsIn(document: ScenarioDocument, bases: Bases): Override[] {
  return [...bases.keys()].flatMap((key): Override[] => {
    const value = document.resolve(pairOf(document, key)?.value);
    return value === null ? [] : [{ path: key, value: JSON.stringify(value.toJS(document.yaml)) }];
  });
}

function pairOf(document: ScenarioDocument, name: string): Entry | undefined {
  return isMap(document.root)
    ? (document.root.items.find(({ key }) => isScalar(key) && key.value === name) as Entry | undefined)
    : undefined;
}

/** Clones a node, because settings modify the document in place, and the original is needed for the next cell. */
function copyOf(document: ScenarioDocument, node: Node): Node {
  const copy = node.clone() as Node & { anchor?: string };
  delete copy.anchor;
  const origin = document.originOf(node);
  if (origin !== undefined) document.setOrigin(copy, origin);
  return copy;
}
