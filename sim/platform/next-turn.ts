/** Lets Node.js handle signals and input. */
export const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
