/**
 * Merkle trees let two replicas find their differences without sending the data they share. A tree node covers the keys
 * whose hash, in hexadecimal, starts with its path. Dynamo, §4.7.
 */
import type { SortedMap } from "../../../sim/protocol.ts";
import { hash } from "../ring/ring.ts";
import type { Item } from "../state.ts";

/** Two hexadecimal digits give 256 leaves. */
const DEPTH = 2;
const DIGITS = [..."0123456789abcdef"];
export const LEAVES = DIGITS.flatMap((first) => DIGITS.map((second) => first + second));

/** Some of a tree's hashes, by path, as a message carries them. */
export type Hashes = { readonly [path: string]: number };

export const leafOf = (key: string): string => LEAVES[hash(key) >>> (32 - 4 * DEPTH)]!;
export const isLeaf = (path: string): boolean => path.length === DEPTH;

const digests = new WeakMap<Item, number>();

/** A hash that identifies one version. */
export function digestOf(item: Item): number {
  let digest = digests.get(item);
  if (digest === undefined) {
    digest = hash(JSON.stringify(item));
    digests.set(item, digest);
  }
  return digest;
}

export const hashOf = (key: string, item: Item): number => Math.imul(hash(key), 31) ^ digestOf(item);

/** The hashes of a tree's nodes, by path. An empty subtree has no entry. */
export type Tree = ReadonlyMap<string, number>;

/** The tree down to `depth`. A node's hash is the sum of its entries' hashes, so the order of insertion does not matter. */
export function treeOf(
  items: SortedMap<string, Item>,
  isShared: (key: string, item: Item) => boolean,
  hashEntry: (key: string, item: Item) => number,
  depth = DEPTH,
): Tree {
  const tree = new Map<string, number>();
  items.forEach((item, key) => {
    if (!isShared(key, item)) return;
    const leaf = depth === 0 ? "" : leafOf(key);
    const entryHash = hashEntry(key, item);
    for (let length = Math.min(depth, DEPTH); length >= 0; length -= 1) {
      const path = leaf.slice(0, length);
      tree.set(path, ((tree.get(path) ?? 0) + entryHash) | 0);
    }
  });
  return tree;
}

/** The next level to compare: all children of the paths that differ, including the empty ones. */
export function childrenOf(paths: readonly string[], tree: Tree): Hashes {
  const children: Record<string, number> = {};
  for (const path of paths) for (const digit of DIGITS) children[path + digit] = tree.get(path + digit) ?? 0;
  return children;
}
