/**
 * Whether a transaction read as the axiom of a level asks, by an order of commits (Biswas and Enea, OOPSLA 2019, figure 2):
 * whoever wrote what it read, and is visible to it, commits no later than the one whose write it read.
 */
import { getOrAdd } from "../../data/maps.ts";
import type { Transaction } from "./transaction.ts";
import type { Versions } from "./verify-versions.ts";
import { bisect } from "../../data/bisect.ts";

/** A version of others that was read; -1 for what was there at first. */
export interface Read {
  readonly key: string;
  readonly version: number;
}

interface Place {
  readonly chain: number;
  readonly at: number;
  readonly rank: number;
}

/** Levels that ask who knows of whom; `causal` is what single operations are asked, see verify/causal.ts. */
const CAUSAL = new Set(["transactionalCausal", "causal"]);

/** Clocks of all transactions together, a number a chain each. */
const MOST_CLOCKS = 50_000_000;

export class Axiom {
  readonly #transactions: readonly Transaction[];
  readonly #versions: Versions;
  readonly #level: string;
  readonly #order: readonly number[];
  /** Transactions of a session, each after the one before; a session that had several open has several of these. */
  readonly #chains: number[][] = [];
  readonly #chainsOf = new Map<string, number[]>();
  readonly #place = new Map<number, Place>();
  /** By key and chain: who wrote it, in order. */
  readonly #written = new Map<string, Map<number, Place[]>>();
  /** By rank: how many it knows of each of some chains, from the first on. */
  readonly #clocks: Int32Array[] = [];
  readonly #first: number;
  readonly #width: number;

  /** `pass`: where clocks of all chains would take too much memory, they are gone through some at a time. */
  constructor(transactions: readonly Transaction[], versions: Versions, level: string, order: readonly number[], pass: number) {
    [this.#transactions, this.#versions, this.#level, this.#order] = [transactions, versions, level, order];
    const rankOf = new Map(order.map((t, rank) => [t, rank]));
    for (const t of [...order].sort((a, b) => transactions[a]!.invoked - transactions[b]!.invoked)) {
      const { client, invoked, returned, steps } = transactions[t]!;
      const own = getOrAdd(this.#chainsOf, client, () => []);
      // Nothing comes after what never returned: it would end a chain.
      const free = returned === Infinity ? undefined : own.find((chain) => transactions[this.#chains[chain]!.at(-1)!]!.returned < invoked);
      const chain = free ?? this.#chains.push([]) - 1;
      if (free === undefined && returned < Infinity) own.push(chain);
      const place = { chain, at: this.#chains[chain]!.push(t) - 1, rank: rankOf.get(t)! };
      this.#place.set(t, place);
      for (const key of new Set(steps.flatMap(([f, name]) => (f === "r" ? [] : [name])))) {
        const written = getOrAdd(this.#written, key, () => new Map<number, Place[]>());
        if (written.get(chain)?.push(place) === undefined) written.set(chain, [place]);
      }
    }
    this.#width = level === "causal" ? this.#chains.length : Math.max(1, Math.floor(MOST_CLOCKS / order.length));
    this.#first = pass * this.#width;
  }

  get passes(): number {
    return CAUSAL.has(this.#level) ? Math.ceil(this.#chains.length / this.#width) : 1;
  }

  /** Whether nobody who is visible to it had committed a newer version of what it read. */
  isFresh(t: number, rank: number, reads: readonly Read[], own: readonly string[]): boolean {
    const base = ({ key, version }: Read): number => this.#versions.ranks(key)[version] ?? -1;
    const sources = ({ key, version }: Read): readonly number[] => this.#versions.ranks(key).slice(this.#versions.isList ? 0 : Math.max(0, version), version + 1);
    const session = this.#before(t);
    const ofOwn = new Map(session);
    if (CAUSAL.has(this.#level)) {
      const clock = new Int32Array(Math.min(this.#width, this.#chains.length - this.#first));
      const direct = [...session.map(([chain, count]) => this.#place.get(this.#chains[chain]![count - 1]!)!.rank), ...reads.flatMap(sources)];
      for (const known of direct.map((other) => this.#clocks[other]!)) for (let i = 0; i < clock.length; i++) if (known[i]! > clock[i]!) clock[i] = known[i]!;
      // Where no order of commits is agreed on, only what knew of a version is newer.
      const isNewer = (one: number, than: number): boolean => (this.#level === "causal" && than !== -1 ? one !== than && this.#knows(one, than) : one > than);
      if (reads.some((one) => this.#lasts(one.key, (chain) => clock[chain - this.#first]).some((rank) => isNewer(rank, base(one))))) return false;
      const { chain, at } = this.#place.get(t)!;
      clock[chain - this.#first] = at + 1; // Of another pass it is out of range, and not kept.
      this.#clocks[rank] = clock;
      return true;
    }
    // What was read had committed, or it would have no version.
    if (this.#level === "readCommitted") return true;
    if (this.#level === "readAtomic") {
      const seen = new Map<string, number>();
      const isBehind = (one: Read): boolean => (seen.get(one.key) ?? -1) > base(one);
      for (const one of reads) {
        for (const rank of sources(one)) for (const [f, key] of this.#transactions[this.#order[rank]!]!.steps) if (f !== "r") seen.set(key, Math.max(rank, seen.get(key) ?? -1));
      }
      return !reads.some((one) => isBehind(one) || this.#lasts(one.key, (chain) => ofOwn.get(chain)).some((rank) => rank > base(one)));
    }
    const ofSession = session.map(([chain, count]) => this.#place.get(this.#chains[chain]![count - 1]!)!.rank);
    const contended = this.#level === "strongSessionSnapshotIsolation" ? own.map((key) => this.#versions.ranks(key).at(-1) ?? -1) : [];
    const snapshot = [...ofSession, ...contended, ...reads.map(base)].reduce((a, b) => Math.max(a, b), -1);
    return reads.every(({ key, version }) => (this.#versions.ranks(key)[version + 1] ?? Infinity) > snapshot);
  }

  /** Of each chain of its session that had ended one before it began: how many. */
  #before(t: number): (readonly [chain: number, count: number])[] {
    const { client, invoked } = this.#transactions[t]!;
    return this.#chainsOf.get(client)!.flatMap((chain) => {
      const count = countUntil(this.#chains[chain]!, (other) => this.#transactions[other]!.returned < invoked);
      return count === 0 ? [] : [[chain, count] as const];
    });
  }

  #knows(rank: number, other: number): boolean {
    const { chain, at } = this.#place.get(this.#order[other]!)!;
    return this.#clocks[rank]![chain]! > at;
  }

  /** Of the first so many of each chain, the rank of the last who wrote a key. */
  #lasts(key: string, countOf: (chain: number) => number | undefined): number[] {
    return [...(this.#written.get(key) ?? [])].flatMap(([chain, written]) => {
      const count = countOf(chain) ?? 0;
      return count === 0 ? [] : (written[countUntil(written, ({ at }) => at < count) - 1]?.rank ?? []);
    });
  }
}

/** How many of a list have what only a beginning of it has. */
function countUntil<Item>(list: readonly Item[], has: (item: Item) => boolean): number {
  return bisect(0, list.length, (at) => has(list[at]!));
}
