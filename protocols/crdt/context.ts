/**
 * The causal context: the set of updates that a replica has seen. See Almeida, Shoker and Baquero, “Delta state
 * replicated data types”, Journal of Parallel and Distributed Computing 111, 2018, §7. Every update has a dot,
 * including a removal.
 */

/** A node's name and incarnation, such as `n1.417`. A node that loses its disk restarts under a new ID. */
export type ReplicaId = string;

/** A dot identifies one update: `n1.417:7` is the seventh update of the replica `n1.417`. */
export type Dot = string;

/** A version vector. An entry `n` stands for that replica's updates 1 to `n`. */
export interface Vector {
  readonly [replica: ReplicaId]: number;
}

export interface Context {
  readonly upTo: Vector;
  /** The dot cloud: updates that have been seen although an earlier one is missing, as is common in a delta. */
  readonly apart: { readonly [dot: Dot]: true };
}

export const EMPTY_CONTEXT: Context = Object.freeze({ upTo: Object.freeze({}), apart: Object.freeze({}) });

export const dotOf = (replica: ReplicaId, nth: number): Dot => `${replica}:${nth}`;

export function partsOf(dot: Dot): readonly [replica: ReplicaId, nth: number] {
  const at = dot.lastIndexOf(":");
  return [dot.slice(0, at), Number(dot.slice(at + 1))];
}

export function contextOf(dots: readonly Dot[]): Context {
  return joinContexts(EMPTY_CONTEXT, { upTo: {}, apart: Object.fromEntries(dots.map((dot) => [dot, true])) });
}

export function hasDot({ upTo, apart }: Context, dot: Dot): boolean {
  if (apart[dot]) return true;
  const [replica, nth] = partsOf(dot);
  return nth <= (upTo[replica] ?? 0);
}

export function covers(vector: Vector, other: Vector): boolean {
  for (const replica in other) if ((vector[replica] ?? 0) < other[replica]!) return false;
  return true;
}

/** Whether `context` contains every dot of `other`. */
export function includes(context: Context, other: Context): boolean {
  if (!covers(context.upTo, other.upTo)) return false;
  for (const dot in other.apart) if (!hasDot(context, dot)) return false;
  return true;
}

export function joinVectors(a: Vector, b: Vector): Record<ReplicaId, number> {
  const joined: Record<ReplicaId, number> = { ...a };
  for (const replica in b) joined[replica] = Math.max(joined[replica] ?? 0, b[replica]!);
  return joined;
}

/** The union of two contexts. A dot moves from the cloud into the version vector once the gap before it is closed. */
export function joinContexts(a: Context, b: Context): Context {
  const upTo = joinVectors(a.upTo, b.upTo);
  const apart: Record<Dot, true> = {};
  const dots = Object.keys({ ...a.apart, ...b.apart })
    .map(partsOf)
    .sort(([, first], [, second]) => first - second);
  for (const [replica, nth] of dots) {
    const last = upTo[replica] ?? 0;
    if (nth === last + 1) upTo[replica] = nth;
    else if (nth > last) apart[dotOf(replica, nth)] = true;
  }
  // Observers read a frozen vector only once, and it can have an entry for each of a thousand nodes.
  return { upTo: Object.freeze(upTo), apart };
}
