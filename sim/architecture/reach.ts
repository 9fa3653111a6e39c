/** What a handler may call, and so which stores it may still change. */
import { factsOf } from "../protocol/variants/function-source.ts";
import type { Wiring } from "./wiring.ts";

type Handler = Wiring["services"][string]["handlers"][string];

/** A handler that passes all its ports to a helper may use any. */
export function mayCall(handler: Handler, target: string): boolean {
  const { accesses, escapes } = factsOf(handler);
  // Root 1 is the handler's second parameter, its ports.
  return (
    accesses.some(
      ({ root, keys }) => root === "any" || (root === 1 && keys.length > 0 && (keys[0] ?? target) === target),
    ) || escapes.some(({ root, keys }) => root === 1 && keys.length === 0)
  );
}

/** The uses and services that it may reach: by calls, messages and change feeds, or through a job that polls a store. */
export function reachOf({ uses, services }: Wiring, first: Handler): Set<string> {
  const reached = new Set<string>();
  const handlers = new Set([first]);
  for (const handler of handlers) {
    for (const target of [...Object.keys(uses), ...Object.keys(services)].filter((name) => mayCall(handler, name))) {
      reached.add(target);
      for (const { name, methods, periods, handlers: serviceHandlers } of Object.values(services)) {
        for (const [method, next] of Object.entries(serviceHandlers)) {
          const polls = Object.hasOwn(periods, method) && target in uses && mayCall(next, target);
          const trigger = methods.includes(method) ? name : method;
          if (polls || trigger === target) handlers.add(next);
        }
      }
    }
  }
  return reached;
}
