/** Expands YAML merge keys (`<<: *defaults`) in place, so that everything else sees plain maps. */
import { isAlias, isMap, isNode, isPair, isSeq, type Node, type Pair, type YAMLMap } from "yaml";
import { isMerge, MergeError, YamlReferences } from "../../configuration/yaml-references.ts";

/** Limits on what is copied, because aliases can multiply or form a cycle. */
export interface MergeLimits {
  readonly maxValues: number;
  readonly maxDepth: number;
}

/** Throws a MergeError. */
export function expandMergeKeys(root: Node | null, { maxValues, maxDepth }: MergeLimits): void {
  const references = new YamlReferences(root);
  /** The nodes that were written inside a merge key's value. Their anchors leave the document with it. */
  const removed = new Set<unknown>();
  const inProgress = new Set<unknown>();
  let copies = 0;

  /** A copy keeps its place in the text, for messages. An override can then change it alone. */
  function copy(original: unknown, at: unknown, depth = 0): unknown {
    const node = references.resolve(original);
    if (!isNode(node) && !isPair(node)) return node;
    if (inProgress.has(node)) throw new MergeError(at, "a merge key refers to a map that contains it");
    if ((copies += 1) > maxValues || depth > maxDepth) throw new MergeError(at, "merge keys expand to too many values");
    const below = (child: unknown): unknown => copy(child, at, depth + 1);
    const children = isPair(node)
      ? { key: below(node.key), value: below(node.value) }
      : { anchor: undefined, ...((isMap(node) || isSeq(node)) && { items: node.items.map(below) }) };
    return Object.assign(Object.create(Object.getPrototypeOf(node), Object.getOwnPropertyDescriptors(node)), children);
  }

  function merge(map: YAMLMap): void {
    const written = new Set(map.items);
    const { key } = map.items.find(isMerge)!;
    map.items = references.pairsOf(map).map((pair) => (written.has(pair) ? pair : (copy(pair, key) as Pair)));
  }

  function expand(node: unknown, isRemoved: boolean): unknown {
    if (isAlias(node)) return removed.has(references.resolve(node)) ? copy(node, node) : node;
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
