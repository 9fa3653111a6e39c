/** Lets a handler sample an option of the type `distribution` or `ratio`. */
import { sampler, type Distribution } from "../kernel/distribution.ts";
import type { Stream } from "../kernel/stream.ts";
import type { Nanoseconds } from "../kernel/time.ts";

export type { Distribution };

interface Picker {
  pick<T>(list: readonly T[]): T;
}

const STEPS = 4096;
const steps = Array.from({ length: STEPS }, (_, step) => step);
const samplers = new WeakMap<Distribution, (stream: Stream) => Nanoseconds>();

/** Uses `ctx.pick`, like all of a handler's randomness. The quantile has a resolution of 24 bits. */
export function sample(ctx: Picker, distribution: Distribution): Nanoseconds {
  const known = samplers.get(distribution) ?? sampler(distribution);
  samplers.set(distribution, known);
  const quantile = (ctx.pick(steps) + (ctx.pick(steps) + 0.5) / STEPS) / STEPS;
  return known({ double: () => quantile } as Stream);
}

const THOUSAND = Array.from({ length: 1000 }, (_, index) => index);

/** True with this probability, however small. It picks three decimal digits at a time, until they decide. */
export const chance = (ctx: Picker, probability: number): boolean =>
  isBelow(ctx, ctx.pick(THOUSAND), probability * THOUSAND.length);

/** Whether a random number is below `limit`, given its whole part. The fraction is sampled only if it matters. */
export function isBelow(ctx: Picker, whole: number, limit: number): boolean {
  // Rounds away the error of binary fractions: 0.07 * 1000 is 70.00000000000001.
  const rest = Number(limit.toPrecision(12)) - whole;
  return rest >= 1 || (rest > 0 && chance(ctx, rest));
}
