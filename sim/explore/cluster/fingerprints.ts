/**
 * The hashes of a state's components, one for each permutation of the interchangeable nodes. A state's hash under a
 * permutation is the sum over its components, and its fingerprint is the smallest of those sums. Two states that differ
 * only in the names of nodes thus have the same fingerprint.
 *
 * A component is one node's state, one message, the history or one invariant's memory, which is what it keeps
 * between steps. A `value` here is a component's number in the `Interner`. Its 64-bit hashes are computed once and
 * stored as a row of `table`, and other files keep that row's position as `hashes`. `state-hash.ts` adds the rows
 * up.
 */
import { mixHigh, mixLow } from "../search/fingerprint.ts";
import type { Setup } from "../setup.ts";
import type { Interner } from "../values/interner.ts";
import { Renaming, type IsUnordered } from "../values/renaming.ts";
import { withRoom } from "../values/tuples.ts";

type Permutation = ReadonlyMap<string, string>;

/** More permutations cost more time than they save. Any subgroup of them is still correct. */
const MAX_PERMUTATIONS = 120;

export class Fingerprints {
  /** The number of permutations; 1 without symmetry. */
  readonly count: number;
  /** Each component has a row here, with a high and a low word per permutation. */
  table = new Int32Array(1024);
  #used = 0;
  // Each list has one renaming per permutation, starting with the identity.
  readonly #ofStates: readonly Renaming[];
  readonly #ofMemories: readonly Renaming[];
  readonly #ofMemoryKeys: readonly Renaming[];

  constructor(setup: Setup, interner: Interner, usesSymmetry: boolean) {
    const { topology } = setup;
    const permutations = usesSymmetry && isSymmetric(setup) ? permutationsOf(setup) : [new Map<string, string>()];
    const declaration = usesSymmetry ? topology.protocol.explore : undefined;
    const { symmetric = false, symmetricClients = false } = declaration || {};

    // Whether the key names a node or a client that the protocol declares interchangeable.
    const hasNoOrder = (key: unknown): boolean => {
      const endpoint = typeof key === "string" ? topology.find(key) : undefined;
      return endpoint !== undefined && (topology.isClient(endpoint) ? symmetricClients : symmetric);
    };
    // A renaming can reorder a collection's keys. Code can see that order, so it is ignored only if every key is the
    // name of an interchangeable node or client.
    const isKeyedByNames: IsUnordered = (_, keys) => keys().every(hasNoOrder);
    const renamings = (isUnordered: IsUnordered): Renaming[] =>
      permutations.map((names) => new Renaming(interner, names, isUnordered));

    this.count = permutations.length;
    // Sets and maps in a state were built by the explorer or by the protocol's `stateKey`, so their order never counts.
    this.#ofStates = renamings((kind, keys) => kind !== "record" || isKeyedByNames(kind, keys));
    this.#ofMemories = renamings(isKeyedByNames);
    this.#ofMemoryKeys = renamings(() => true);
  }

  /** Adds a row for a node's state, a message or a history, and returns its position. */
  ofState(value: number): number {
    return this.#rowOf(this.#ofStates, value);
  }

  /** Adds a row for an invariant's memory. `isKey` says that the value is what the invariant's `memoryKey` returned. */
  ofMemory(value: number, isKey: boolean): number {
    return this.#rowOf(isKey ? this.#ofMemoryKeys : this.#ofMemories, value);
  }

  /** Adds a row that is the sum of others. */
  sumOf(rows: readonly number[]): number {
    const sum = this.#newRow();
    for (const row of rows) {
      for (let word = 0; word < 2 * this.count; word += 1) this.table[sum + word]! += this.table[row + word]!;
    }
    return sum;
  }

  /** A number that is equal for two states if they differ only in an order that does not count. No node is renamed. */
  stateKey(value: number): number {
    return (this.#ofStates[0] as Renaming).of(value);
  }

  /** The same for an invariant's memory. */
  memoryKey(value: number, isKey: boolean): number {
    const renamings = isKey ? this.#ofMemoryKeys : this.#ofMemories;
    return (renamings[0] as Renaming).of(value);
  }

  #rowOf(renamings: readonly Renaming[], value: number): number {
    const row = this.#newRow();
    renamings.forEach((renaming, at) => {
      const renamed = renaming.of(value);
      this.table[row + 2 * at] = mixHigh(mixLow(renamed + 1));
      this.table[row + 2 * at + 1] = mixLow(mixHigh(~renamed));
    });
    return row;
  }

  #newRow(): number {
    const row = this.#used;
    this.#used += 2 * this.count;
    this.table = withRoom(this.table, this.#used);
    return row;
  }
}

/**
 * Whether nodes of the same role are interchangeable. The protocol must declare that, and nothing may single out a
 * node. These do: parts, which are placed by position; a script or an option that names a node; and `stuck.among`, the
 * nodes that may stay down, if it has only some nodes of a role. `founders` are the initial members.
 */
function isSymmetric({ topology, workload, stuck }: Setup): boolean {
  const { protocol, options, founders } = topology;
  const rolesDown = stuck?.among.map((node) => topology.roleOf(node)) ?? [];
  const splitsRole = founders.some(
    (_, node) => rolesDown.includes(topology.roleOf(node)) && !stuck?.among.includes(node),
  );
  if (splitsRole) return false;
  if (protocol.explore?.symmetric !== true || protocol.parts !== undefined) return false;

  const optionsText = JSON.stringify(options);
  const isNamed = founders.some((node) => optionsText.includes(JSON.stringify(node)));
  return !isNamed && (workload.script ?? []).every(({ to }) => to === undefined);
}

/** The identity comes first. Each node in turn is swapped with the earlier ones of its role. */
function permutationsOf({ topology }: Setup): Permutation[] {
  let permutations: Permutation[] = [new Map(topology.founders.map((node) => [node, node]))];
  for (const [index, node] of topology.founders.entries()) {
    const earlier = topology.founders.filter((_, at) => at < index && topology.roleOf(at) === topology.roleOf(index));
    if (permutations.length * (earlier.length + 1) > MAX_PERMUTATIONS) break;

    const swapped = earlier.flatMap((other) =>
      permutations.map((names) => new Map([...names, [node, names.get(other) as string], [other, node]])),
    );
    permutations = [...permutations, ...swapped];
  }
  return permutations;
}
