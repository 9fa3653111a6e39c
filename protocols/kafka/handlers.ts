import type { Table } from "./topics.ts";

type Handlers = Table<(state: any, ...rest: any[]) => void>;

/** The same handlers, each followed by a step. A handler's context is its argument at the position `at`. */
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
