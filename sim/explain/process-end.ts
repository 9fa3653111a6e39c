/** Whether a crash's reason describes the end of a process by itself, and can follow the node's name as it is. */
export const isProcessEnd = (reason: string): boolean =>
  /^(exited with code|was ended by|was killed after)/.test(reason);
