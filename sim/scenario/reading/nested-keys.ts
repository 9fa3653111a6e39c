/** YAML allows a map as a key. The text of such a key doubles with each level, so thirty levels exhaust the memory. */
import { isCollection, isMap, isSeq, type Node } from "yaml";

/** An unrendered template such as `{{ name }}` has one level. A later check reports it with a better message. */
const MAX_LEVELS = 4;

/** The first key that lies within too many other keys. */
export function overnestedKey(node: unknown, levels = 0): Node | undefined {
  if (!isCollection(node)) return undefined;
  if (levels > MAX_LEVELS) return node;
  let found: Node | undefined;
  if (isSeq(node)) for (const item of node.items) found ??= overnestedKey(item, levels);
  if (isMap(node)) {
    for (const { key, value } of node.items) found ??= overnestedKey(key, levels + 1) ?? overnestedKey(value, levels);
  }
  return found;
}
