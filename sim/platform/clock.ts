/** The wall clock in milliseconds, for limits and progress. It also works during a run, which bans the global one. */
export const wallMs: () => number = performance.now.bind(performance);

/** The CPU time of this process in milliseconds, which does not depend on the machine's load. Only Node.js has it. */
export function processCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}
