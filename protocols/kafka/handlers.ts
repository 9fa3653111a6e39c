import type { Table } from "./topics.ts";

type Handlers = Table<(state: any, ...rest: any[]) => void>;

/**
 * Wraps each handler so that `step(state, ctx)` runs after it. `at` is the position of `ctx` among the handler's
 * arguments, from 0: it is 1 for a timer, 2 for an operation, and 3 for a message.
 */
export function followedBy<All extends Handlers>(handlers: All, at: number, step: (state: any, ctx: any) => void): All {
  const entries = Object.entries(handlers).map(([name, handler]) => [
    name,
    (state: unknown, first: unknown, second: unknown, third: unknown) => {
      handler(state, first, second, third);
      const laterArgument = at === 2 ? second : third;
      step(state, at === 1 ? first : laterArgument);
    },
  ]);
  return Object.fromEntries(entries);
}
