/**
 * What a replica has seen: the causal context of Almeida, Shoker and Baquero (“Delta state replicated data types”, Journal of Parallel
 * and Distributed Computing 111, 2018, §7). Every update has a dot, also one that only removes something.
 */

/** A node in one of its lives, `n1.417`: who has lost its disk comes back as somebody else. */
export type ReplicaId = string;

/** The n-th update of a replica: `n1.417:7`. */
export type Dot = string;

/** By replica: all of its updates up to this one. */
export interface Vector {
  readonly [replica: ReplicaId]: number;
}

export interface Context {
  readonly upTo: Vector;
  /** Updates of which it knows without all those before them, as a delta does. */
  readonly apart: { readonly [dot: Dot]: true };
}

export const NOTHING_SEEN: Context = Object.freeze({ upTo: Object.freeze({}), apart: Object.freeze({}) });

export const dotOf = (replica: ReplicaId, nth: number): Dot => `${replica}:${nth}`;

export function partsOf(dot: Dot): readonly [replica: ReplicaId, nth: number] {
  const at = dot.lastIndexOf(":");
  return [dot.slice(0, at), Number(dot.slice(at + 1))];
}

export function contextOf(dots: readonly Dot[]): Context {
  return joinContexts(NOTHING_SEEN, { upTo: {}, apart: Object.fromEntries(dots.map((dot) => [dot, true])) });
}

export function knows({ upTo, apart }: Context, dot: Dot): boolean {
  if (apart[dot]) return true;
  const [replica, nth] = partsOf(dot);
  return nth <= (upTo[replica] ?? 0);
}

export function covers(vector: Vector, other: Vector): boolean {
  for (const replica in other) if ((vector[replica] ?? 0) < other[replica]!) return false;
  return true;
}

/** Whether it knows of everything that the other knows of. */
export function includes(context: Context, other: Context): boolean {
  if (!covers(context.upTo, other.upTo)) return false;
  for (const dot in other.apart) if (!knows(context, dot)) return false;
  return true;
}

export function joinVectors(a: Vector, b: Vector): Record<ReplicaId, number> {
  const joined: Record<ReplicaId, number> = { ...a };
  for (const replica in b) joined[replica] = Math.max(joined[replica] ?? 0, b[replica]!);
  return joined;
}

/** What stands apart joins the others as soon as the gap before it is closed. */
export function joinContexts(a: Context, b: Context): Context {
  const upTo = joinVectors(a.upTo, b.upTo);
  const apart: Record<Dot, true> = {};
  const dots = Object.keys({ ...a.apart, ...b.apart })
    .map(partsOf)
    .sort(([, one], [, other]) => one - other);
  for (const [replica, nth] of dots) {
    const last = upTo[replica] ?? 0;
    if (nth === last + 1) upTo[replica] = nth;
    else if (nth > last) apart[dotOf(replica, nth)] = true;
  }
  // Observers read a frozen vector only once, and it can have an entry for each of a thousand nodes.
  return { upTo: Object.freeze(upTo), apart };
}
