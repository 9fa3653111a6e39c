/**
 * A history as its sessions go through it. A guarantee holds if each session has an order of all writes, its own, so that it never sees
 * what stands before something that it was obliged to. The order keeps the one in which each session wrote, and by writes follow reads
 * what a session wrote comes after what it had seen. What is `isTimed` keeps real time, too.
 */
import type { Operation } from "../history.ts";
import type { Model } from "../models/model.ts";
import { inLine } from "../order/past.ts";
import { SessionOrder } from "../order/sessions.ts";
import { Sights } from "../order/sights.ts";
import type { Version } from "../version.ts";
import { conflictIn, edgesOf } from "./circle.ts";
import type { Duty, Guarantee } from "./duties.ts";
import { Reported } from "./reported.ts";
import { Seen } from "./seen.ts";
import { type Conflict, type Precedence, Walk } from "./walk.ts";

/** What happens in a session: an operation's number where it begins, and that much more than there are operations where it returns. */
interface Session {
  readonly events: number[];
  /** Its operations as they returned. */
  readonly ended: number[];
}

/** A session, and those of its reads that an order of its own explains; `undefined`: all. */
interface Part {
  readonly session: number;
  readonly readers: ReadonlySet<number> | undefined;
}

/** The parts of a session that orders explain, or what leaves one without an order. */
interface Explained {
  readonly parts: readonly Part[];
  readonly conflict: Conflict | undefined;
}

export class Course {
  readonly guarantee: Guarantee;
  readonly sights: Sights;
  readonly seen: Seen;
  readonly reported: Reported;
  readonly order: SessionOrder;
  readonly sessions: readonly Session[];
  /** After a review without conflicts: sessions that did not see writes as they probably took place, with orders of their own. */
  apart: readonly Part[] = [];
  /** Of all sessions. */
  readonly #events: Int32Array;
  readonly #isTimed: boolean;
  /** False if only the reported versions order the writes. */
  readonly #keepsSessionOrder: boolean;
  /** What every session's order keeps. */
  #kept: Pick<SessionOrder, "size" | "before"> | undefined;

  /** `isPresent`: nobody saw what had not begun by then, though the orders need not keep real time. */
  constructor(operations: readonly Operation[], model: Model, guarantee: Guarantee, isTimed: boolean, isPresent = isTimed,
    keepsSessionOrder = true) {
    this.#keepsSessionOrder = keepsSessionOrder;
    const there = operations.filter((operation) => model.access?.(operation) !== undefined).sort((a, b) => a.invoked - b.invoked);
    [this.guarantee, this.#isTimed] = [guarantee, isTimed];
    this.sights = new Sights(there, model, isPresent);
    this.seen = new Seen(this.sights, isTimed, keepsSessionOrder);
    this.reported = new Reported(there, model);
    this.order = new SessionOrder(there);
    this.#events = eventsOf(there);
    this.sessions = this.order.sessions.map(() => ({ events: [], ended: [] }));
    for (const event of this.#events) {
      const { events, ended } = this.sessions[this.sights.sessionOf[event % there.length]!]!;
      events.push(event);
      if (event >= there.length) ended.push(event - there.length);
    }
  }

  readonly versionOf = ({ by, write }: Duty): Version | undefined => (by === write ? this.reported.written(by) : this.reported.seen(by, write));

  /** What cannot be, one thing for each session of which something cannot. `leftOut`: by reader the writes that it is taken not to have seen. */
  review(leftOut: ReadonlyMap<number, ReadonlySet<number>>): Conflict[] {
    this.seen.forget(leftOut);
    this.#kept = undefined;
    const walks = this.sessions.map(() => new Walk(this, false));
    const found = new Map<number, Conflict>();
    for (const event of this.#events) {
      const session = this.sights.sessionOf[event % this.order.size]!;
      const conflict = found.has(session) ? undefined : walks[session]!.take(event);
      if (conflict !== undefined) found.set(session, conflict);
    }
    if (found.size > 0) return [...found.values()];
    const isInTime = !this.#isFollowing || this.#isInTime();
    const apart = [...walks.keys()].filter((session) => !walks[session]!.isProbable || !isInTime);
    const explained = apart.map((session) => this.#explain({ session, readers: undefined }));
    this.apart = explained.flatMap(({ parts }) => parts);
    return explained.flatMap(({ conflict }) => conflict ?? []);
  }

  /** By writes follow reads, what a session writes comes after what it had seen. */
  get #isFollowing(): boolean {
    return this.guarantee.isPassedOn && this.guarantee.marks === "sights";
  }

  /** Whether all that was seen had probably taken place by then, so that what its session writes later comes after it. */
  #isInTime(): boolean {
    const { operations } = this.sights;
    for (const [reader, write] of this.seen.all()) {
      if (this.sights.isWrite(reader) ? !this.seen.isProbable(write, reader) : this.seen.moments[write]! > operations[reader]!.returned) return false;
    }
    return true;
  }

  /** When all that was seen is known: as few orders of writes as will do to explain what a session saw; or what leaves none. */
  #explain(part: Part, precedences = this.#precedencesOf(part)): Explained {
    const kept = this.#keep();
    if (inLine(kept, edgesOf(precedences)) !== undefined) return { parts: [part], conflict: undefined };
    const readers = [...new Set(precedences.flatMap(({ duty, reader }) => (duty === undefined ? [] : [reader])))];
    if (!this.guarantee.isReadByRead || readers.length < 2) return { parts: [], conflict: conflictIn(kept, precedences, (reader) => (this.#isFollowing ? this.seen.chosenFor(reader) : undefined)) };
    const half = readers.length >> 1;
    const halves = [readers.slice(0, half), readers.slice(half)].map((some) => {
      const asked = new Set(some);
      return this.#explain({ ...part, readers: asked }, precedences.filter((one) => isAsked(one, asked)));
    });
    return { parts: halves.flatMap(({ parts }) => parts), conflict: halves.find(({ conflict }) => conflict !== undefined)?.conflict };
  }

  #precedencesOf({ session, readers }: Part): Precedence[] {
    const walk = new Walk(this, true);
    for (const event of this.sessions[session]!.events) walk.take(event);
    return walk.precedences!.filter((one) => isAsked(one, readers));
  }

  #keep(): Pick<SessionOrder, "size" | "before"> {
    if (this.#kept !== undefined) return this.#kept;
    const { size } = this.order;
    if (!this.#keepsSessionOrder) return { size, before: this.order.before.map(() => []) };
    const before = this.#isTimed ? this.#beforeInTime() : this.order.before;
    const seen = new Map(this.#isFollowing ? this.seen.all() : []);
    this.#kept = { size, before: seen.size === 0 ? before : before.map((list, number) => (seen.has(number) ? [...list, seen.get(number)!] : list)) };
    return this.#kept;
  }

  /** Writes come after those that had returned when they began, in whatever session. What was read orders only what its own session writes. */
  #beforeInTime(): readonly (readonly number[])[] {
    const { operations } = this.sights;
    const before = this.order.before.map((list) => [...list]);
    const writes = [...operations.keys()].filter((number) => this.sights.isWrite(number));
    const inTime = new SessionOrder(writes.map((number) => ({ ...operations[number]!, client: "" })));
    inTime.before.forEach((list, at) => before[writes[at]!]!.push(...list.map((other) => writes[other]!)));
    return before;
  }

  /** After a review without conflicts: all writes in an order that explains what a session saw. */
  orderOf(part: Part): readonly number[] {
    return this.#writesIn(inLine(this.#keep(), edgesOf(this.#precedencesOf(part)))!);
  }

  probableOrder(): readonly number[] {
    const { moments } = this.seen;
    return this.#writesIn(Int32Array.from(moments.keys()).sort((a, b) => moments[a]! - moments[b]! || a - b));
  }

  /** Without those that never returned and that nobody saw, which need not have happened. */
  #writesIn(order: Int32Array): number[] {
    const seen = new Set(Array.from(this.seen.all(), ([, write]) => write));
    return [...order].filter((number) => this.sights.isWrite(number) && (this.sights.operations[number]!.outcome !== "info" || seen.has(number)));
  }
}

/** What a comparison found comes before what it wrote, whosever reads are to be explained. */
function isAsked({ duty, reader }: Precedence, readers: Part["readers"]): boolean {
  return duty === undefined || readers?.has(reader) !== false;
}

/** Invocations and returns of operations, in order. */
function eventsOf(operations: readonly Operation[]): Int32Array {
  const size = operations.length;
  const places = Float64Array.from({ length: 2 * size }, (_, event) => (event < size ? operations[event]!.invoked : operations[event - size]!.returned));
  return Int32Array.from(places.keys()).filter((event) => places[event]! < Infinity).sort((a, b) => places[a]! - places[b]!);
}
