/** The wall clock in milliseconds, for limits and progress. It also works during a run, which bans the global one. */
export const wallMs: () => number = performance.now.bind(performance);
