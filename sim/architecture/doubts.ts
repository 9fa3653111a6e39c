/**
 * Finds *doubts*: code in a service's handler that looks like a bug, although a correct design could do the same.
 * There are three kinds: an unknown field of the input, a helper whose result is discarded, and a handler that seems
 * meant to consume a database's changes but is never called.
 */
import { factsOf } from "../protocol/variants/function-source.ts";
import { placeOfThrow } from "../runtime/thrown.ts";
import { closest } from "../scenario/reading/diagnostics.ts";
import type { HandlerDoubt } from "../trace/architecture.ts";
import type { Service, Wiring } from "./wiring.ts";

type Handler = Service["handlers"][string];
type Doubt = Pick<HandlerDoubt, "type" | "name" | "meant">;

/** The positions of a handler's parameters. `factsOf` reports the one at which an expression starts as its `root`. */
const INPUT_PARAMETER = 0;
const PORTS_PARAMETER = 1;

/** A placeholder with every field that a handler's input has. */
const INPUT = { key: "", value: {}, version: 0, id: "" };

function unknownFields(handler: Handler): Doubt[] {
  const inputAccesses = factsOf(handler).accesses.filter(({ root }) => root === INPUT_PARAMETER);
  const names = inputAccesses.flatMap(({ keys }) => keys[0] ?? []);
  return [...new Set(names)]
    .filter((name) => !(name in INPUT))
    .map((name) => ({ type: "unknownField", name, meant: closest(name, Object.keys(INPUT)) }));
}

/** Calls whose result is discarded, of a generator or with a port. Without `yield*`, a helper cannot use a port. */
const idleHelpers = (handler: Handler): Doubt[] =>
  factsOf(handler)
    .discarded.filter(({ isGenerator, given }) => isGenerator || given.some(({ root }) => root === PORTS_PARAMETER))
    .map(({ name }) => ({ type: "idleHelper", name }));

/** Nothing calls the handler, and its name resembles a database whose changes this service does not consume. */
function idleConsumers({ uses, services, entry }: Wiring, service: Service, name: string): Doubt[] {
  if (service === entry || !service.methods.includes(name)) return [];
  if (Object.hasOwn(service.periods, name)) return [];

  const isUnconsumedFeed = (use: string) => uses[use]!.model.store?.hasFeed && !service.consumes.includes(use);
  const meant = closest(name, Object.keys(uses).filter(isUnconsumedFeed));

  const callsService = (handler: Handler): boolean =>
    factsOf(handler).accesses.some(({ root, keys }) => root === PORTS_PARAMETER && keys[0] === service.name);
  const everyHandler = Object.values(services).flatMap(({ handlers }) => Object.values(handlers));
  const isCalled = everyHandler.some(callsService);
  return meant === undefined || isCalled ? [] : [{ type: "idleConsumer", name, meant }];
}

/**
 * A source line to report. It runs the handler up to its first call, on proxies that record a stack trace at each read.
 * The result is where it first read `field`, or else where it first read any field.
 */
function placeOf(handler: Handler, field: string): string | undefined {
  const reads = new Map<string | symbol, Error>();
  const get = (target: object, name: string | symbol): unknown => {
    if (!reads.has(name)) reads.set(name, new Error());
    return Reflect.get(target, name);
  };

  try {
    handler(new Proxy<typeof INPUT>({ ...INPUT }, { get }), new Proxy({}, { get })).next();
  } catch {
    // It has no ports, so it ends at its first call.
  }
  return placeOfThrow(reads.get(field) ?? reads.values().next().value);
}

export function doubtsOf(wiring: Wiring): HandlerDoubt[] {
  const found: HandlerDoubt[] = [];
  for (const service of Object.values(wiring.services)) {
    for (const [name, handler] of Object.entries(service.handlers)) {
      const doubts = [...unknownFields(handler), ...idleHelpers(handler), ...idleConsumers(wiring, service, name)];
      for (const doubt of doubts) {
        found.push({ ...doubt, handler: `${service.name}.${name}`, place: placeOf(handler, doubt.name) });
      }
    }
  }
  return found;
}
