/** Finds the terms in which several candidates could have won, and none did. */
import { ELECTED, partOf, withinPart } from "../../../record/leaders.ts";
import type { TraceEvent } from "../../../trace/event.ts";
import type { World } from "../../../world/world.ts";
import { Electorate } from "../leader-gaps/electorate.ts";

interface Term {
  readonly event: number;
  /** Those that could reach a quorum when their election started. A minority's candidates lose without a split vote. */
  readonly candidates: Set<number>;
  isWon: boolean;
}

export class SplitVoteWatch {
  readonly #world: World;
  /** By part, and then by term. */
  readonly #terms = new Map<string, Map<unknown, Term>>();

  constructor(world: World) {
    this.#world = world;
  }

  event({ id, kind, name, node, data }: TraceEvent): void {
    if (kind !== "emit" || !(name.endsWith("election.started") || name.endsWith(ELECTED))) return;
    const { term } = Object(data);
    if (term === undefined) return;
    const part = partOf(name);
    const terms = this.#terms.get(part) ?? new Map<unknown, Term>();
    const election = terms.get(term) ?? { event: id, candidates: new Set(), isWon: false };
    this.#terms.set(part, terms.set(term, election));
    if (withinPart(name) === ELECTED) election.isWon = true;
    else if (this.#reachesQuorum(node, part)) election.candidates.add(node);
  }

  #reachesQuorum(node: number, part: string): boolean {
    try {
      return new Electorate(this.#world, part).shortfallOf(this.#world.nameOf(node)) === undefined;
    } catch {
      return false; // The run reports an `inspect` or a `quorums` that throws.
    }
  }

  /** The id of the first event of each term with a split vote. The newest term is left out, as it may still be won. */
  finish(): number[] {
    return [...this.#terms.values()]
      .flatMap((terms) => [...terms.values()].slice(0, -1))
      .flatMap(({ event, candidates, isWon }) => (!isWon && candidates.size > 1 ? event : []));
  }
}
