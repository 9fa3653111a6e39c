/** Expands YAML merge keys (`<<: *defaults`) in place, so that everything else sees plain maps. */
import { isAlias, isMap, isNode, isPair, isScalar, isSeq, type Alias, type Node, type Pair, type YAMLMap } from "yaml";

export interface MergeContext {
  readonly aliases: ReadonlyMap<Alias, Node | undefined>;
  /** Limits on what is copied, because aliases can multiply or form a cycle. */
  readonly maxValues: number;
  readonly maxDepth: number;
  fail(node: Node, message: string, hint?: string): never;
}

const isMerge = ({ key }: Pair): boolean => isScalar(key) && key.type === "PLAIN" && key.value === "<<";
const nameOf = ({ key }: Pair): unknown => (isScalar(key) ? String(key.value) : key);

export function expandMergeKeys(root: Node | null, { aliases, maxValues, maxDepth, fail }: MergeContext): void {
  /** The nodes that were written inside a merge key's value. Their anchors leave the document with it. */
  const removed = new Set<unknown>();
  const inProgress = new Set<unknown>();
  let copies = 0;
  const resolve = (node: unknown): unknown => (isAlias(node) ? aliases.get(node) : node);

  /** A copy keeps its place in the text, for messages. An override can then change it alone. */
  function copy(original: unknown, at: Node, depth = 0): unknown {
    const node = resolve(original);
    if (!isNode(node) && !isPair(node)) return node;
    if (inProgress.has(node)) fail(at, "this merge key refers to a map that contains it");
    if ((copies += 1) > maxValues || depth > maxDepth) fail(at, "this merge key expands to too many values");
    const below = (child: unknown): unknown => copy(child, at, depth + 1);
    const children = isPair(node)
      ? { key: below(node.key), value: below(node.value) }
      : { anchor: undefined, ...((isMap(node) || isSeq(node)) && { items: node.items.map(below) }) };
    return Object.assign(Object.create(Object.getPrototypeOf(node), Object.getOwnPropertyDescriptors(node)), children);
  }

  function mergedPairs({ key, value }: Pair): Pair[] {
    const merged = copy(value, key as Node);
    const maps = isSeq(merged) ? merged.items : [merged];
    if (maps.every(isMap)) return maps.flatMap(({ items }) => items);
    return fail(key as Node, "a merge key needs a map or a list of maps", "for example `<<: *defaults`");
  }

  /** The map's own keys win, and then earlier merges win over later ones. */
  function merge(map: YAMLMap): void {
    const names = new Set(map.items.map(nameOf));
    const isNew = (pair: Pair): boolean => !names.has(nameOf(pair)) && Boolean(names.add(nameOf(pair)));
    map.items = map.items.flatMap((pair) => (isMerge(pair) ? mergedPairs(pair).filter(isNew) : pair));
  }

  function expand(node: unknown, isRemoved: boolean): unknown {
    if (isAlias(node)) return removed.has(resolve(node)) ? copy(node, node) : node;
    if (isRemoved) removed.add(node);
    inProgress.add(node);
    if (isSeq(node)) node.items = node.items.map((item) => expand(item, isRemoved));
    if (isMap(node)) for (const pair of node.items) pair.value = expand(pair.value, isRemoved || isMerge(pair));
    if (isMap(node) && node.items.some(isMerge)) merge(node);
    inProgress.delete(node);
    return node;
  }

  expand(root, false);
}
