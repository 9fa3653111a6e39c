/**
 * Why few operations have no order, as a circle of operations each of which must come before the next, with a reason for every
 * step. It is for people: of a part of a history from which nothing can be left out it looks for what follows from what, and
 * where an order is missing for a reason that only trying shows, it finds none.
 */
import type { Operation } from "../history.ts";
import type { Model } from "../models/model.ts";
import type { Reason } from "../verdict.ts";
import { nameOf, who, writtenText } from "../words.ts";
import { INITIAL, NOTHING, type Sources, sourcesOf } from "./sources.ts";

export interface Circle {
  readonly detail: string;
  readonly title: string;
  readonly cycle: readonly Reason[];
}

/** More operations are not what a person reads. */
const MOST = 40;

/** Of a level that asks for orders of registers; undefined where none is found. */
export function circleOf(operations: readonly Operation[], model: Model, consistency: string): Circle | undefined {
  if (model.access === undefined || operations.length > MOST || !Object.hasOwn(VIEWS, consistency)) return undefined;
  const sources = sourcesOf(operations, model);
  if ("unwritten" in sources) return undefined;
  for (const view of VIEWS[consistency]!(sources)) {
    const found = new Web(sources, view).circle();
    if (found !== undefined) return toldOf(sources, found, view.of);
  }
  return undefined;
}

/** Whose reads one order must explain, and what stands in it. */
interface View {
  /** The session whose view it is; empty where it is everybody's. */
  readonly of: string;
  readonly members: readonly number[];
  readonly reads: readonly number[];
  /** Whether it is one legal order; else it is enough that each read knew of nothing newer. */
  readonly isLegal: boolean;
}

const VIEWS: { readonly [level: string]: (sources: Sources) => readonly View[] } = {
  sequential: (sources) => [{ of: "", members: all(sources), reads: all(sources), isLegal: true }],
  causalConvergence: (sources) => [{ of: "", members: all(sources), reads: all(sources), isLegal: false }],
  causal: (sources) => [{ of: "", members: all(sources), reads: [], isLegal: false }],
  causalMemory(sources) {
    const causes = new Web(sources, { of: "", members: all(sources), reads: [], isLegal: false });
    return ofSessions(sources, (one, own) => own.some((other) => causes.isBefore(one, other)));
  },
  pram: (sources) => ofSessions(sources, (one) => sources.writes[one] === 1),
};

const all = ({ order }: Sources): number[] => Array.from({ length: order.size }, (_, number) => number);

/** `isThere`: whether an operation stands in the order that explains what a session itself did. */
function ofSessions(sources: Sources, isThere: (one: number, own: readonly number[]) => boolean): View[] {
  const { order, source } = sources;
  return order.sessions.flatMap((session) => order.viewsOf(session, (number) => source[number] !== NOTHING)).filter((own) => own.length > 0).map((own) => ({
    of: order.operations[own[0]!]!.client,
    reads: own,
    members: all(sources).filter((one) => own.includes(one) || isThere(one, own)),
    isLegal: true,
  }));
}

interface Step {
  readonly kind: "session" | "wr" | "ww" | "rw";
  /** Of `ww`: the read that says so. */
  readonly by: number;
}

/** What must come before what, by pairs. */
class Web {
  readonly #sources: Sources;
  readonly #view: View;
  readonly #steps = new Map<number, Map<number, Step>>();
  readonly #after = new Map<number, Set<number>>();

  constructor(sources: Sources, view: View) {
    this.#sources = sources;
    this.#view = view;
    const { operations } = sources.order;
    const isRead = new Set(view.of !== "" ? view.reads : view.members);
    for (const b of view.members) {
      for (const a of view.members) if (operations[a]!.client === operations[b]!.client && operations[a]!.returned < operations[b]!.invoked) this.#add(a, b, { kind: "session", by: b });
      if (sources.source[b]! >= 0 && isRead.has(b)) this.#add(sources.source[b]!, b, { kind: "wr", by: b });
    }
    this.#close();
  }

  isBefore(a: number, b: number): boolean {
    return this.#after.get(a)?.has(b) ?? false;
  }

  circle(): readonly { readonly from: number; readonly to: number; readonly step: Step }[] | undefined {
    for (let isNew = true; isNew && !this.#view.members.some((one) => this.isBefore(one, one)); this.#close()) {
      const found = this.#view.reads.flatMap((read) => this.#demands(read)).filter(({ from, to }) => this.#steps.get(from)?.get(to) === undefined);
      for (const { from, to, step } of found) this.#add(from, to, step);
      isNew = found.length > 0;
    }
    const ways = this.#view.members.flatMap((start) => this.#wayBack(start) ?? []);
    const best = ways.sort((a, b) => a.length - b.length)[0];
    return best?.map((from, at) => {
      const to = best[(at + 1) % best.length]!;
      return { from, to, step: this.#steps.get(from)!.get(to)! };
    });
  }

  /** A write that comes before a read comes before what was read, and one that comes after what was read comes after the read. */
  #demands(read: number): { readonly from: number; readonly to: number; readonly step: Step }[] {
    const { source, writes, partOf } = this.#sources;
    const from = source[read]!;
    if (from === NOTHING) return [];
    const others = this.#view.members.filter((one) => writes[one] === 1 && partOf[one] === partOf[read] && one !== from && one !== read);
    const earlier = from === INITIAL ? [] : others.filter((write) => this.isBefore(write, read)).map((write) => ({ from: write, to: from, step: { kind: "ww", by: read } as const }));
    const later = this.#view.isLegal ? others.filter((write) => from === INITIAL || this.isBefore(from, write)).map((write) => ({ from: read, to: write, step: { kind: "rw", by: read } as const })) : [];
    return [...earlier, ...later];
  }

  #add(from: number, to: number, step: Step): void {
    const steps = this.#steps.get(from) ?? new Map<number, Step>();
    this.#steps.set(from, steps);
    if (!steps.has(to)) steps.set(to, step);
  }

  #close(): void {
    for (const [from, steps] of this.#steps) this.#after.set(from, new Set(steps.keys()));
    for (const reached of this.#after.values()) for (const next of reached) for (const more of this.#after.get(next) ?? []) reached.add(more); // Grows while it is gone through.
  }

  /** The operations of a shortest way from one back to it, itself first. */
  #wayBack(start: number): number[][] | undefined {
    const cameFrom = new Map<number, number>();
    for (const queue = [start]; queue.length > 0; ) {
      const at = queue.shift()!;
      for (const next of this.#steps.get(at)?.keys() ?? []) {
        if (next === start) return [pathTo(at, start, cameFrom)];
        if (cameFrom.has(next)) continue;
        cameFrom.set(next, at);
        queue.push(next);
      }
    }
    return undefined;
  }
}

function pathTo(end: number, start: number, cameFrom: ReadonlyMap<number, number>): number[] {
  const path = [end];
  while (path[0] !== start) path.unshift(cameFrom.get(path[0]!)!);
  return path;
}

function toldOf({ order, source }: Sources, circle: NonNullable<ReturnType<Web["circle"]>>, session: string): Circle {
  const { operations } = order;
  const cycle = circle.map(({ from, to, step: { kind, by } }): Reason => {
    const [a, b, reader] = [operations[from]!, operations[to]!, operations[by]!];
    const saw = source[by]! >= 0 ? `read ${writtenText(operations[source[by]!]!)}${reader.key === "" ? "" : ` from ${reader.key}`}` : `read${reader.key === "" ? " the initial value" : ` the initial value of ${reader.key}`}`;
    const why = {
      session: `${who(a)} issued them in this order`,
      wr: `${who(b)} ${saw}, which ${who(a)} wrote`,
      ww: `${who(reader)} ${saw} after ${writtenText(a)} had been written`,
      rw: `${who(a)} ${saw}, so ${writtenText(b)} was written later`,
    }[kind];
    return { from: a.index, to: b.index, kind, key: kind === "session" ? "" : reader.key, why };
  });
  const steps = circle.map(({ from, to }, at) => `${told(operations[from]!)} before ${told(operations[to]!)} (${cycle[at]!.why})`);
  const whose = session === "" ? "dependency cycle" : `dependency cycle in the order that ${nameOf(session)} observed`;
  return { detail: `${whose}: ${steps.join(", ")}`, title: whose, cycle };
}

const ofKey = ({ key }: Operation): string => (key === "" ? "" : ` of ${key}`);

/** `c1's write of 3 to x`, `c2's read of x` */
function told(operation: Operation): string {
  if (operation.f === "read") return `${who(operation)}'s read${ofKey(operation)}`;
  return `${who(operation)}'s ${operation.f} of ${writtenText(operation)}${operation.key === "" ? "" : ` to ${operation.key}`}`;
}
