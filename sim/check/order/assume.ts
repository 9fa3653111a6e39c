/**
 * Causal levels where values do not tell who wrote what was seen: a value may have been written twice, and a comparison that was
 * false may have found any other than the one it names. It is assumed, for all together, and judged like any history. With such
 * histories the question is hard (Bouajjani et al., POPL 2017), so that there is a budget.
 */
import { decide, partsOf } from "../search/decide.ts";
import type { Operation } from "../history.ts";
import { type Model, writtenBy } from "../models/model.ts";
import { FIRST, Sights } from "./sights.ts";
import { Words } from "../words.ts";
import type { Judgement } from "./explain.ts";
import { SightSearch } from "./sight-search.ts";
import { type Assumed, type Sources, sourcesOf } from "./sources.ts";
import { say } from "../sentence.ts";

/** Orders that are given up before what takes longer is tried. */
const TRIED_FIRST = 100;
/** How often more is assumed of all that was seen. */
const MOST_GROWN = 300;
/** The share of the budget that a legal order may take, one in so many. */
const SHARE_OF_LINEARIZABLE = 10;

export class Assuming {
  readonly #operations: readonly Operation[];
  readonly #model: Model;
  readonly #consistency: string;
  readonly #judge: (sources: Sources) => Judgement;
  readonly #sources: Sources;
  /** Of the operations as they began; and by number those of whom it is not known who wrote what they saw. */
  readonly #sights: Sights;
  readonly #open: readonly number[];

  constructor(operations: readonly Operation[], model: Model, consistency: string, judge: (sources: Sources) => Judgement, sources: Sources) {
    [this.#operations, this.#model, this.#consistency, this.#judge, this.#sources] = [operations, model, consistency, judge, sources];
    const open = new Set(sources.open);
    this.#sights = new Sights(operations.filter((operation) => model.access?.(operation) !== undefined).sort((a, b) => a.invoked - b.invoked), model, false);
    this.#open = [...this.#sights.operations.keys()].filter((number) => open.has(this.#sights.operations[number]!));
  }

  /** What is quickly tried first; then a search, which decides most; where it does not soon, what takes longer; and the search to its end. */
  judge(budget: number): Judgement {
    const last = this.#open.find((reader) => this.#sights.sourcesOf(reader).length === 0);
    if (last !== undefined) return this.#fail(last, 0);
    const guessed = this.#judgeAssumed(this.#assume(this.#open.map((reader) => [reader, this.#latest(reader)])));
    if (guessed.verdict === "pass") return guessed;
    const size = this.#sights.operations.length;
    const search = SightSearch.of(this.#sights, this.#consistency, this.#sources, (seen) => this.#judgeAssumed(this.#assume(seen)));
    let found = search?.run(Math.min(TRIED_FIRST, Math.ceil(budget / size)));
    if (found === undefined || found.outcome === "unknown") {
      const other = this.#firstOf([() => this.#judgeAssumed(this.#legal(budget)), ...(search?.isSpent === true ? [] : [() => this.#grow()])]);
      if (other !== undefined) return other;
      found = search?.run(Math.ceil(budget / size));
    }
    if (found?.judged !== undefined) return found.judged;
    const explored = (found?.explored ?? 0) * size;
    return found?.outcome === "fail" ? this.#fail(this.#open.at(-1)!, explored) : { verdict: "unknown", explored, detail: "", involved: [] };
  }

  #fail(reader: number, explored: number): Judgement {
    const operation = this.#sights.operations[reader]!;
    return { verdict: "fail", explored, detail: say`${new Words(this.#operations).did(operation)}, and the history is inconsistent whichever write it observed`, involved: [operation] };
  }

  /** The first of some attempts that passes. */
  #firstOf(attempts: readonly (() => Judgement | undefined)[]): Judgement | undefined {
    for (const attempt of attempts) {
      const judged = attempt();
      if (judged?.verdict === "pass") return judged;
    }
    return undefined;
  }

  #assume(seen: Iterable<readonly [reader: number, write: number]>): Assumed {
    const { operations } = this.#sights;
    return new Map(Array.from(seen, ([reader, write]) => [operations[reader]!, operations[write]]));
  }

  /** As in a legal order, if there is one. */
  #legal(budget: number): Assumed {
    const assumed = new Map<Operation, Operation | undefined>();
    const open = new Set(this.#sources.open);
    const { orders, failed, undecided } = decide(partsOf(this.#operations, this.#model), this.#model, Math.ceil(budget / SHARE_OF_LINEARIZABLE));
    for (const order of failed.length + undecided.length > 0 ? [] : orders.values()) {
      let last: Operation | undefined;
      for (const operation of order()) {
        if (open.has(operation)) assumed.set(operation, last);
        if (writtenBy(this.#model.access!(operation)) !== undefined && operation.outcome !== "mismatch") last = operation;
      }
    }
    return assumed;
  }

  /** Assumes the likeliest for as many at once as goes, from the first on; for whom nothing goes, it is assumed first of all from then on. */
  #grow(): Judgement | undefined {
    const open = [...this.#open];
    let assumed: Assumed = new Map();
    let judged: Judgement | undefined;
    let left = MOST_GROWN;
    const mayBe = (some: readonly (readonly [number, number])[]): boolean => {
      const more = new Map([...assumed, ...this.#assume(some)]);
      const sources = sourcesOf(this.#operations, this.#model, more);
      const found = "unwritten" in sources || --left < 0 ? undefined : this.#judge(sources);
      if (found?.verdict !== "pass") return false;
      [assumed, judged] = [more, "open" in sources && sources.open.length === 0 ? withSources(found, more) : undefined];
      return true;
    };
    for (let at = 0, size = open.length; at < open.length; ) {
      if (left < 0) return undefined;
      const next = open[at]!;
      if (mayBe(open.slice(at, at + size).map((reader) => [reader, this.#latest(reader)]))) [at, size] = [at + size, 2 * size];
      else if (size > 1) size >>= 1;
      else if (this.#sights.sourcesOf(next).some((write) => mayBe([[next, write]]))) at += 1;
      else if (at === 0) return undefined;
      else {
        open.unshift(...open.splice(at, 1));
        [at, size, assumed] = [0, 1, new Map()];
      }
    }
    return judged;
  }

  /** The latest that had begun. */
  #latest(reader: number): number {
    const { operations } = this.#sights;
    const sources = this.#sights.sourcesOf(reader);
    return sources.findLast((write) => write !== FIRST && operations[write]!.invoked < operations[reader]!.returned) ?? sources.at(-1)!;
  }

  #judgeAssumed(assumed: Assumed): Judgement {
    const sources = sourcesOf(this.#operations, this.#model, assumed);
    return "unwritten" in sources || sources.open.length > 0 ? { verdict: "fail", detail: "", involved: [] } : withSources(this.#judge(sources), assumed);
  }
}

/** A pass says whose value was seen, so that it can be replayed. */
function withSources(judged: Judgement, assumed: Assumed): Judgement {
  return judged.verdict === "pass" ? { ...judged, sources: [...assumed].map(([reader, writer]) => [reader.index, writer?.index ?? -1]) } : judged;
}
