/**
 * Real programs run outside this process, so a limit on wall time would trip on a busy machine. Their supervisors limit
 * their CPU time instead, and the limits on wall time become a last resort.
 */
export const programLimits = {
  /** The CPU time that a program may use without waiting: `--run-timeout`. */
  cpuMs: 30_000,
  /** Set once this process has loaded a scenario with a real program. */
  isInUse: false,
};

/** Returns the limit, which also applies to the wall time of a handler. */
export const limitPrograms = (cpuMs: number): number => (programLimits.cpuMs = cpuMs);

const WALL_TIME_FACTOR = 20;

export const wallLimitMs = (limitMs: number): number =>
  programLimits.isInUse ? Math.min(2 ** 31 - 1, WALL_TIME_FACTOR * limitMs) : limitMs;
