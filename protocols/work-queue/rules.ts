/** The rules that mutants and later versions replace. */
import type { Options } from "./options.ts";
import type { Effect, Job, Lease, State } from "./state.ts";

/** A job's name is its key, a slash and its number, padded so that names sort by arrival. */
export const nameOf = (key: string, number: number): string => `${key}/${String(number).padStart(7, "0")}`;
export const keyOf = (name: string): string => name.slice(0, name.lastIndexOf("/"));
export const numberOf = (name: string): number => Number(name.slice(name.lastIndexOf("/") + 1));

/** What a fencing token protects: one job, or in a FIFO queue all jobs of a key. */
export const fenceOf = (name: string, isOrdered: boolean): string => (isOrdered ? keyOf(name) : name);

/** The jobs of a key, oldest first. `0` is the character after `/`. */
export const jobsOf = ({ jobs }: State, key: string): ReturnType<State["jobs"]["from"]> =>
  jobs.from(`${key}/`, `${key}0`);

export const firstOf = (state: State, key: string): string | undefined => jobsOf(state, key).next().value?.[0];

/** The jobs with an active lease. A lease's `ended` is 0 until it ends. */
export const inFlight = ({ leases }: State): string[] =>
  Object.keys(leases).filter((name) => leases[name]!.ended === 0);

export const rules = {
  /** The next visible job of a key, if there is one. */
  next(state: State, key: string, now: number, { order }: Options): string | undefined {
    // After a redrive, the job in flight need not be the first of its key.
    if (order === "key" && inFlight(state).some((name) => keyOf(name) === key)) return undefined;
    for (const [name, { visibleAt }] of jobsOf(state, key)) {
      if (state.leases[name]?.ended !== 0 && (visibleAt ?? now) <= now && !state.deadLettering.includes(name)) {
        return name;
      }
      if (order === "key") return undefined;
    }
    return undefined;
  },
  /** Whether a token is that of the job's running lease. Called for each renewal and each result. */
  isHolder: (lease: Lease | undefined, token: number): boolean => lease?.token === token && lease.ended === 0,
  /** Checked again just before a lease is ended, because it may have been renewed since the last sweep. */
  isExpired: ({ until }: Lease, now: number): boolean => until <= now,
  /** Whether a job is queued again, and not dead-lettered. Called when an attempt has failed. */
  mayRetry: ({ attemptsLeft }: Job): boolean => attemptsLeft > 0,
  /** The queue keeps a dead-lettered job until the dead-letter queue acknowledges it. */
  awaitsDeadLetterAck: (): boolean => true,
  /** A redrive proves that the dead-letter queue had the job, so it stands in for a lost acknowledgement. */
  redriveImpliesAck: (): boolean => true,
  /** Whether an acknowledgement is for the current move of a job, and not a late one for an earlier move. */
  isSameMove: (token: number, current: number): boolean => token === current,
  /** The schema version that producers write, and the highest one that workers can read. */
  writes: (): number => 1,
  /** The latest schema that a worker can read. Called for each job. */
  reads: (): number => 1,
  /** Whether workers renew their leases. Called when one takes a job, and at each renewal. */
  renews: ({ renew }: Options): boolean => renew,
  /** Whether the store refuses a write with an old token. Called for each write. */
  isFenced: (token: number, seen: number, { fencing }: Options): boolean => fencing && token < seen,
  /** Whether a worker skips a job because the store already has its result. */
  isDone: (effect: Effect | undefined, { once }: Options): boolean => once && effect !== undefined,
};

export type Rules = typeof rules;
