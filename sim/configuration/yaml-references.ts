/**
 * Follows a YAML document's aliases (`*base`) and merge keys (`<<: *base`), for scenarios, configuration files and
 * Compose files. All three need nodes, which know their place in the text, and the library merges only while it converts
 * nodes to plain data. So the library merges a stand-in for the map, whose values are the original pairs.
 */
import { Document, isAlias, isMap, isScalar, isSeq, Pair, Scalar, YAMLMap, type Alias, type Node } from "yaml";
import { getOrAdd } from "../data/maps.ts";

export class MergeError extends Error {
  /** The merge key. */
  readonly key: Node;

  constructor(key: unknown, problem: string) {
    super(problem);
    this.key = key as Node;
  }
}

/** Limits on the merges of one document, which can multiply or form a long chain. */
const MAX_MERGED_PAIRS = 200_000;
const MAX_CHAIN = 100;

const MERGING = new Document(undefined, { merge: true });

export const isMerge = ({ key }: Pair): boolean => isScalar(key) && key.type === "PLAIN" && key.value === "<<";

/**
 * Each alias with the node that it refers to, or undefined if there is none. The library's `Alias.resolve` walks the
 * whole document for each alias, which takes quadratic time.
 */
export function aliasesOf(root: unknown): Map<Alias, Node | undefined> {
  const targets = new Map<Alias, Node | undefined>();
  const anchored = new Map<string, Node>();
  const visit = (node: unknown): void => {
    if (isAlias(node)) targets.set(node, anchored.get(node.source));
    if (!isScalar(node) && !isMap(node) && !isSeq(node)) return;
    if (node.anchor !== undefined) anchored.set(node.anchor, node);
    if (isSeq(node)) node.items.forEach(visit);
    if (isMap(node)) node.items.forEach(({ key, value }) => [key, value].forEach(visit));
  };
  visit(root);
  return targets;
}

/** A pair whose value is the given pair. Its key is prefixed, so that a quoted "<<" stays an ordinary key. */
function standInFor(pair: Pair): Pair {
  const key = isScalar(pair.key) ? `key ${String(pair.key.value)}` : Symbol("a collection");
  return new Pair(new Scalar(key), new Scalar(pair));
}

const mapOf = (items: Pair[]): YAMLMap => Object.assign(new YAMLMap(), { items });

export class YamlReferences {
  readonly #aliases: ReadonlyMap<Alias, Node | undefined>;
  readonly #merged = new Map<YAMLMap, readonly Pair[]>();
  readonly #inProgress = new Set<YAMLMap>();
  readonly #lastMergeWins: boolean;
  #mergedPairs = 0;

  /** Of two merge keys in one map, the library lets the first win, and PyYAML the last. */
  constructor(root: unknown, { lastMergeWins = false } = {}) {
    this.#aliases = aliasesOf(root);
    this.#lastMergeWins = lastMergeWins;
  }

  /** An alias's target, or the node itself. */
  resolve(node: unknown): unknown {
    return isAlias(node) ? this.#aliases.get(node) : node;
  }

  /**
   * The map's pairs, with each merge key replaced by the pairs that it contributes. A key that the map itself repeats
   * stays, for the caller to report. Throws a MergeError.
   */
  pairsOf(map: YAMLMap): readonly Pair[] {
    if (!map.items.some(isMerge)) return map.items;
    return getOrAdd(this.#merged, map, () => this.#merge(map));
  }

  #merge(map: YAMLMap): Pair[] {
    this.#inProgress.add(map);
    const sources = new Map(map.items.filter(isMerge).map((merge) => [merge, this.#sourcesOf(merge)]));
    this.#inProgress.delete(map);

    const standIns = (this.#lastMergeWins ? map.items.toReversed() : map.items).map((pair) => {
      const merged = sources.get(pair)?.map((pairs) => mapOf(pairs.map(standInFor)));
      return merged === undefined ? standInFor(pair) : new Pair(pair.key, merged);
    });
    const result: Map<unknown, Pair> = mapOf(standIns).toJS(MERGING, { mapAsMap: true });

    // Deleting a winner keeps it from being listed twice if its map is merged twice.
    const winners = new Set(result.values());
    const winnersOf = (merge: Pair) =>
      sources
        .get(merge)!
        .flat()
        .filter((pair) => winners.delete(pair));
    return map.items.flatMap((pair) => (isMerge(pair) ? winnersOf(pair) : pair));
  }

  /** The pairs of each map that a merge key names. */
  #sourcesOf({ key, value }: Pair): (readonly Pair[])[] {
    const merged = this.resolve(value);
    const sources = isSeq(merged) ? merged.items.map((item) => this.resolve(item)) : [merged];

    return sources.map((source) => {
      if (!isMap(source)) throw new MergeError(key, "a merge key needs a map or a list of maps");
      if (this.#inProgress.has(source)) throw new MergeError(key, "a merge key refers to a map that contains it");
      if (this.#inProgress.size > MAX_CHAIN) throw new MergeError(key, "merge keys are nested too deeply");

      const pairs = this.pairsOf(source);
      this.#mergedPairs += 1 + pairs.length;
      if (this.#mergedPairs > MAX_MERGED_PAIRS) throw new MergeError(key, "merge keys expand to too many values");
      return pairs;
    });
  }
}
