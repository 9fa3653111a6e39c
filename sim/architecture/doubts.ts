/** What looks like a mistake in a handler, although a correct design could do the same. */
import { factsOf } from "../protocol/variants/function-source.ts";
import { placeOfThrow } from "../runtime/thrown.ts";
import { closest } from "../scenario/reading/diagnostics.ts";
import type { HandlerDoubt } from "../trace/architecture.ts";
import type { Service, Wiring } from "./wiring.ts";

type Handler = Service["handlers"][string];
type Doubt = Pick<HandlerDoubt, "type" | "name" | "meant">;

const INPUT = { key: "", value: {}, version: 0, id: "" };

function unknownFields(handler: Handler): Doubt[] {
  const names = factsOf(handler).accesses.flatMap(({ root, keys }) => (root === 0 ? (keys[0] ?? []) : []));
  return [...new Set(names)]
    .filter((name) => !(name in INPUT))
    .map((name) => ({ type: "unknownField", name, meant: closest(name, Object.keys(INPUT)) }));
}

/** A helper can use a port only if the handler delegates to it. */
const idleHelpers = (handler: Handler): Doubt[] =>
  factsOf(handler)
    .discarded.filter(({ isGenerator, given }) => isGenerator || given.some(({ root }) => root === 1))
    .map(({ name }) => ({ type: "idleHelper", name }));

/** Nothing calls the handler, and its name resembles a database whose changes this service does not consume. */
function idleConsumers({ uses, services, entry }: Wiring, service: Service, name: string): Doubt[] {
  if (service === entry || !service.methods.includes(name) || Object.hasOwn(service.periods, name)) return [];
  const feeds = Object.keys(uses).filter((use) => uses[use]!.model.store?.hasFeed && !service.consumes.includes(use));
  const meant = closest(name, feeds);
  const isCalled = Object.values(services)
    .flatMap(({ handlers }) => Object.values(handlers))
    .some((handler) => factsOf(handler).accesses.some(({ root, keys }) => root === 1 && keys[0] === service.name));
  return meant === undefined || isCalled ? [] : [{ type: "idleConsumer", name, meant }];
}

/** The line at which the handler first reads `field`, if that is before its first call, or else any parameter. */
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

export const doubtsOf = (wiring: Wiring): HandlerDoubt[] =>
  Object.values(wiring.services).flatMap((service) =>
    Object.entries(service.handlers).flatMap(([name, handler]) =>
      [...unknownFields(handler), ...idleHelpers(handler), ...idleConsumers(wiring, service, name)].map((doubt) => ({
        ...doubt,
        handler: `${service.name}.${name}`,
        place: placeOf(handler, doubt.name),
      })),
    ),
  );
