/**
 * Tracks what the reads of each session must reflect under a session guarantee.
 *
 * An obligation is a fact that a read must reflect, such as "this add is visible". The guarantee's `marks` says what
 * creates one: the session's completed updates (`writes`), or what its reads saw (`sights`). Without `isPassedOn`, it
 * binds the session's own later reads. With it, it binds any session that sees a later update of this session.
 *
 * |          | binds its own session | is passed on        |
 * | -------- | --------------------- | ------------------- |
 * | `writes` | read your writes      | monotonic writes    |
 * | `sights` | monotonic reads       | writes follow reads |
 *
 * The caller replays the history in order: `onUpdateInvoked` and `onUpdateReturned` for each update, and `on` and
 * `onSeen` while it checks a read.
 */
import { getOrAdd } from "../../data/maps.ts";
import type { Operation } from "../history.ts";
import type { Guarantee } from "../session/duties.ts";

/** Something that an operation wrote or saw. */
export interface Fact {
  /** An update is visible; an add is visible and was removed; or, for a counter, all that a read saw is visible. */
  readonly type: "visible" | "removed" | "sum";
  readonly of: Operation;
}

export interface Obligation extends Fact {
  /** The update or read from which it arose. */
  readonly source: Operation;
  /** If that is another session's: the read of this session that saw a later update, and that update. */
  readonly via?: { readonly read: Operation; readonly update: Operation };
}

/** Identifies a fact by its operation, and by whether it is a removal. */
const idOf = ({ type, of }: Fact): number => 2 * of.index + Number(type === "removed");

class Session {
  /** The obligations on this session's reads, by key and then by `idOf`. */
  readonly binding = new Map<string, Map<number, Obligation>>();
  /** What a session that sees this one's next update must see as well. It only grows. */
  readonly passed: Obligation[] = [];
  readonly passedIds = new Set<number>();
  /** How much of each session's `passed` this one has inherited. */
  readonly inherited = new Map<Session, number>();
}

export class Obligations {
  readonly #guarantee: Guarantee;
  readonly #sessions = new Map<string, Session>();
  /** The length of its session's `passed` when each update began. */
  readonly #prefixes = new Map<Operation, number>();

  constructor(guarantee: Guarantee) {
    this.#guarantee = guarantee;
  }

  onUpdateInvoked(update: Operation): void {
    this.#prefixes.set(update, this.#sessionOf(update).passed.length);
  }

  onUpdateReturned(update: Operation): void {
    if (this.#guarantee.marks === "writes") this.#mark(update, { type: "visible", of: update, source: update });
  }

  /** Returns the obligations that the read's session inherits with this fact. */
  onSeen(read: Operation, fact: Fact): readonly Obligation[] {
    if (this.#guarantee.marks === "sights") this.#mark(read, { ...fact, source: read });
    return fact.type === "visible" ? this.inherit(read, fact.of) : [];
  }

  /**
   * The read saw this update, or a later one of the same session. Its session inherits what the writer had to pass on
   * when the update began. Returns the obligations that it had not yet inherited from that writer.
   */
  inherit(read: Operation, update: Operation): readonly Obligation[] {
    const reader = this.#sessionOf(read);
    const writer = this.#sessionOf(update);
    const from = reader.inherited.get(writer) ?? 0;
    const until = this.#prefixes.get(update) ?? 0;
    if (until <= from) return [];
    reader.inherited.set(writer, until);
    const added = writer.passed.slice(from, until).map((obligation) => ({ ...obligation, via: { read, update } }));
    for (const obligation of added) {
      this.#bind(reader, obligation);
      if (this.#guarantee.marks === "sights") this.#mark(read, obligation);
    }
    return added;
  }

  /** The obligations on a read. A session may have concurrent operations, which do not bind each other. */
  on(read: Operation): Obligation[] {
    const binding = this.#sessionOf(read).binding.get(read.key)?.values() ?? [];
    return [...binding].filter(({ source, via }) => {
      const incurredBy = via?.read ?? source;
      return via?.read === read || incurredBy.returned < read.invoked;
    });
  }

  /** Records a new obligation: for the session's own reads, or to be passed on with its later updates. */
  #mark(operation: Operation, obligation: Obligation): void {
    const session = this.#sessionOf(operation);
    if (!this.#guarantee.isPassedOn) return this.#bind(session, obligation);

    const id = idOf(obligation);
    if (session.passedIds.has(id)) return;
    session.passedIds.add(id);
    session.passed.push(obligation);
  }

  #bind({ binding }: Session, obligation: Obligation): void {
    const ofKey = getOrAdd(binding, obligation.of.key, () => new Map<number, Obligation>());
    if (!ofKey.has(idOf(obligation))) ofKey.set(idOf(obligation), obligation);
  }

  #sessionOf({ client }: Operation): Session {
    return getOrAdd(this.#sessions, client, () => new Session());
  }
}

/** A read that no visible set of updates explains. */
export interface WrongRead {
  /** A clause about its result, such as `without 3`. */
  readonly problem: string;
  readonly obligation?: Obligation | undefined;
}

/** Checks the reads of one key in the order of their completions, and records what they saw. */
export interface ReadChecker {
  check(read: Operation): WrongRead | undefined;
}

/** Whether the read can have seen the update. */
export type CanSee = (read: Operation, update: Operation) => boolean;
