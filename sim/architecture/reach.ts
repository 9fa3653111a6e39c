/**
 * Finds, from its source text, what a handler may call, and so which stores it may still change. The answer errs on
 * the side of too many. `factsOf` gives each property access as a `root` and `keys`: `ports.db.read` has root 1 (the
 * second parameter) and the keys `db` and `read`. An unknown root is "any", and a computed key is undefined.
 */
import { factsOf } from "../protocol/variants/function-source.ts";
import type { Wiring } from "./wiring.ts";

type Handler = Wiring["services"][string]["handlers"][string];

/** Whether the handler may call `target` directly. One that passes all its ports to a helper may call anything. */
export function mayCall(handler: Handler, target: string): boolean {
  const { accesses, escapes } = factsOf(handler);
  return (
    accesses.some(
      ({ root, keys }) => root === "any" || (root === 1 && keys.length > 0 && (keys[0] ?? target) === target),
    ) || escapes.some(({ root, keys }) => root === 1 && keys.length === 0)
  );
}

/** The uses and services that it may reach: by calls, messages and change feeds, or through a job that polls a store. */
export function reachOf({ uses, services }: Wiring, start: Handler): Set<string> {
  const reached = new Set<string>();
  const handlers = new Set([start]);
  // The loop also visits the handlers that it adds.
  for (const handler of handlers) {
    for (const target of [...Object.keys(uses), ...Object.keys(services)].filter((name) => mayCall(handler, name))) {
      reached.add(target);
      for (const { name, methods, periods, handlers: serviceHandlers } of Object.values(services)) {
        for (const [method, candidate] of Object.entries(serviceHandlers)) {
          const polls = Object.hasOwn(periods, method) && target in uses && mayCall(candidate, target);
          // A method runs when its service is called. Any other handler is named after what it consumes.
          const trigger = methods.includes(method) ? name : method;
          if (polls || trigger === target) handlers.add(candidate);
        }
      }
    }
  }
  return reached;
}
