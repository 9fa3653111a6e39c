/** Hunts sample timeouts of up to so many times their defaults. */
const SAMPLED = 2;

/** A deadline for `swarm.guarantees`: `usualMs` with the sampled timeouts, and in proportion with a longer one. */
export function deadlineFor(usualMs: number, timeout: number | readonly number[], usualTimeout: number) {
  const factor = Math.max(...[timeout].flat()) / usualTimeout;
  return { within: `${Math.ceil(usualMs * (factor > SAMPLED ? factor : 1)) / 1_000}s` };
}
