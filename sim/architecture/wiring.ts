/**
 * Validates the argument of `defineArchitecture`, and resolves it into a `Wiring`: which services call and consume
 * what. An invalid definition throws a TypeError.
 *
 * A *use* is a store or a broker, such as `db` in `uses: { db: "raft" }`. A handler's name decides its input. A handler
 * named `db` consumes the change feed of that use, or its messages if it is a broker. Any other handler serves calls,
 * and also runs periodically if `every` names it. Clients call the first service.
 */
import { ASSERTIONS } from "./assertions.ts";
import { plainCopy } from "./service/ports.ts";
import { ms, type AnyProtocol, type Value } from "../protocol.ts";
import { isProgram } from "../runtime/program.ts";
import { closest, didYouMean } from "../scenario/reading/diagnostics.ts";
import { mapTable, type Table } from "./messages.ts";
import { customModel, models } from "./models/index.ts";
import type { Model } from "./models/model.ts";
import { BUILT_INS } from "./service/built-ins.ts";
import type { ArchitectureDefinition, ArchitectureHandler, FinalRule } from "./types.ts";
import { isRecord } from "../data/is-record.ts";

/** An entry of `uses`: a store or a broker, under the name that handlers call it by. */
export interface Use {
  readonly name: string;
  readonly model: Model;
  /**
   * Maps each role's name in the architecture (USE-ROLE) to the model's own name for it, or to undefined if it has
   * none.
   */
  readonly roles: Table<string | undefined>;
  /** The roles whose nodes take calls. */
  readonly serving: readonly string[];
  /** The rows that a store starts with. */
  readonly initial: ReadonlyMap<string, Value>;
}

export interface Service {
  readonly name: string;
  readonly handlers: Table<ArchitectureHandler<any>>;
  /** The handlers that serve calls. */
  readonly methods: readonly string[];
  /** The topics, queues and databases that it consumes. */
  readonly consumes: readonly string[];
  /** For each handler that `every` names: the pause between two of its runs, in nanoseconds. */
  readonly periods: Table<number>;
}

export interface Wiring {
  readonly uses: Table<Use>;
  readonly services: Table<Service>;
  /** The service that clients call. */
  readonly entry: Service;
  /** The workload's operations: the handlers of `entry` that serve calls and are not periodic. */
  readonly operations: readonly string[];
  /** The rules of `eventually`, by name. */
  readonly rules: Table<FinalRule<any>>;
  /** The inverse of `follows`: `{ db: ["index"] }` becomes `{ index: "db" }`. */
  readonly sources: Table<string>;
}

type Definition = ArchitectureDefinition<any, string>;

const KEYS = ["name", "summary", "uses", "services", "follows", "eventually", "every", "initial"];
/**
 * Names that a use or a service may not have: the built-in functions that handlers are given, a key of a scenario's
 * `options`, and the prefixes of built-in metrics, which a model's metrics could otherwise replace.
 */
const RESERVED = [...Object.keys(BUILT_INS), "mutant", "work", "latency", "calls", "handlers"];

function fail(problem: string): never {
  throw new TypeError(`defineArchitecture: ${problem}`);
}

export function wire(definition: Definition): Wiring {
  if (!isRecord(definition)) fail("it takes { name, uses, services, follows }");
  const unknownKey = Object.keys(definition).find((key) => !KEYS.includes(key));
  if (unknownKey !== undefined) fail(`unknown key \`${unknownKey}\`${didYouMean(unknownKey, KEYS)}`);
  if (typeof definition.name !== "string" || definition.name === "") fail("`name` must be a string");
  for (const key of ["uses", "services", "follows", "eventually", "every", "initial"] as const) {
    if (!isRecord(definition[key] ?? {})) fail(`\`${key}\` must be an object`);
  }

  const initial: Table<unknown> = definition.initial ?? {};
  const every = definition.every ?? {};
  const uses = mapTable<unknown, Use>(definition.uses, (given, name) => withRows(useOf(given, name), initial));
  for (const name of Object.keys(initial)) {
    if (!Object.hasOwn(uses, name)) {
      fail(`\`initial\` names \`${name}\`, which is not in \`uses\`${didYouMean(name, Object.keys(uses))}`);
    }
  }

  const services = mapTable(definition.services, (handlers, name) => serviceOf(name, handlers, uses, every));
  checkPeriods(every, services);

  const [entry] = Object.values(services);
  if (entry === undefined) fail("`services` needs at least one service");
  const operations = entry.methods.filter((method) => !Object.hasOwn(entry.periods, method));
  if (operations.length === 0) {
    fail(`clients call the first service, but \`${entry.name}\` has no handler that serves calls`);
  }
  for (const service of Object.values(services)) checkConsumers(service, uses, services);

  const rules = mapTable(definition.eventually, checkedRule);
  return { uses, services, entry, operations, rules, sources: sourcesOf(definition.follows ?? {}, uses) };
}

function checkedRule(rule: FinalRule<any>, name: string): FinalRule<any> {
  if (name === ASSERTIONS) fail(`the name \`${name}\` is reserved`);
  if (Object.prototype.toString.call(rule) === "[object Function]") return rule;
  fail(`the rule \`${name}\` must be a plain function, neither a generator nor async: (stores, check) => { … }`);
}

/** Each key of `every` must be SERVICE.HANDLER, for a handler that serves calls. */
function checkPeriods(every: Table<number>, services: Table<Service>): void {
  const known = Object.values(services).flatMap(({ name, methods }) => methods.map((method) => `${name}.${method}`));
  for (const [name, period] of Object.entries(every)) {
    if (!known.includes(name)) {
      fail(`\`every\` names \`${name}\`, but can run only ${known.join(", ")}${didYouMean(name, known)}`);
    }
    if (!Number.isSafeInteger(period) || period < ms(1)) {
      fail(`the period of \`${name}\` must be whole nanoseconds and at least 1 ms, such as ms(500), not ${period}`);
    }
  }
}

/** Adds the use's `initial` rows, and replaces its protocol by one that starts with them. */
function withRows(use: Omit<Use, "initial">, initial: Table<unknown>): Use {
  const { name, model } = use;
  if (!Object.hasOwn(initial, name)) return { ...use, initial: new Map() };
  if (!isRecord(initial[name])) fail(`\`initial.${name}\` must be an object of values by key`);
  if (model.store?.startingWith === undefined) {
    fail(`\`${name}\` cannot have \`initial\` rows: only primary-backup-kv and raft can`);
  }

  const rows = new Map(Object.entries(plainCopy(initial[name], `\`initial.${name}\``) as Table<Value>));
  return { ...use, initial: rows, model: { ...model, protocol: model.store.startingWith([...rows]) } };
}

function checkName(name: string): void {
  if (!/^[A-Za-z][A-Za-z0-9_]*$/.test(name)) {
    fail(`\`${name}\` is not a valid name: start with a letter, then use letters, digits and _`);
  }
  if (RESERVED.includes(name)) fail(`the name \`${name}\` is reserved`);
}

/** An entry of `uses` is the name of a bundled model, or a user's protocol. */
function modelOf(entry: unknown, name: string): Model {
  const known = Object.keys(models);
  if (typeof entry === "string") {
    if (known.includes(entry)) return models[entry as keyof typeof models];
    fail(`\`uses.${name}\` cannot be \`${entry}\`${didYouMean(entry, known)} (the models are ${known.join(", ")})`);
  }

  if (!isRecord(entry) || typeof entry["boot"] !== "function" || !isRecord(entry["onRequest"])) {
    fail(`\`uses.${name}\` must be the name of a model, or the result of defineProtocol`);
  }

  const protocol = entry as unknown as AnyProtocol;
  if (isProgram(protocol.client)) fail(`\`uses.${name}\` has a client program, but a store must serve \`onRequest\``);
  if (protocol.instances !== undefined) fail(`\`uses.${name}\` has \`instances\`, which an architecture cannot run`);
  return customModel(protocol);
}

/** A model's roles are named USE-ROLE. A model without roles gets one, named after the use. */
function useOf(entry: unknown, name: string): Omit<Use, "initial"> {
  checkName(name);
  const model = modelOf(entry, name);
  const modelRoles = Object.entries(model.protocol.roles ?? {});
  if (modelRoles.length === 0) return { name, model, roles: { [name]: undefined }, serving: [name] };

  // If no role is marked as serving, they all take calls.
  const marked = modelRoles.filter(([, { serves }]) => serves);
  const serving = marked.length > 0 ? marked : modelRoles;
  return {
    name,
    model,
    roles: Object.fromEntries(modelRoles.map(([role]) => [`${name}-${role}`, role])),
    serving: serving.map(([role]) => `${name}-${role}`),
  };
}

const isConsumable = ({ model }: Use): boolean => model.broker !== undefined || model.store?.hasFeed === true;

function serviceOf(name: string, handlers: Service["handlers"], uses: Table<Use>, every: Table<number>): Service {
  checkName(name);
  if (Object.hasOwn(uses, name)) fail(`\`${name}\` is in both \`uses\` and \`services\``);
  if (!isRecord(handlers)) fail(`\`services.${name}\` must be an object of handlers`);

  const names = Object.keys(handlers);
  for (const handler of names) {
    if (Object.prototype.toString.call(handlers[handler]) !== "[object GeneratorFunction]") {
      fail(`\`${name}.${handler}\` must be a generator, and not async: *${handler}({ key, value }, ports) { … }`);
    }
  }

  const consumes = names.filter((handler) => Object.hasOwn(uses, handler));
  for (const handler of consumes) {
    if (!isConsumable(uses[handler]!)) {
      fail(
        `\`${name}.${handler}\` cannot consume \`${handler}\`, which has no change feed: only primary-backup-kv and raft have one`,
      );
    }
  }

  const periodic = names.filter((handler) => Object.hasOwn(every, `${name}.${handler}`));
  const periods = Object.fromEntries(periodic.map((handler) => [handler, every[`${name}.${handler}`]!]));
  return { name, handlers, consumes, periods, methods: names.filter((handler) => !consumes.includes(handler)) };
}

/**
 * Rejects a handler whose name resembles a broker that no service consumes: a misspelt consumer would wait for calls
 * that never come. The first service is exempt, because clients call its handlers.
 */
function checkConsumers({ name, methods, periods }: Service, uses: Table<Use>, services: Table<Service>): void {
  if (name === Object.keys(services)[0]) return;

  const consumed = Object.values(services).flatMap(({ consumes }) => consumes);
  const unconsumed = Object.values(uses).filter(
    (use) => use.model.broker !== undefined && !consumed.includes(use.name),
  );
  const names = unconsumed.map((use) => use.name);

  for (const method of methods.filter((method) => !Object.hasOwn(periods, method))) {
    const similarBroker = closest(method, names);
    if (similarBroker !== undefined) {
      fail(`no service consumes \`${similarBroker}\`; should \`${name}.${method}\` be named \`${similarBroker}\`?`);
    }
  }
}

/** Inverts `follows`, which lists the copies of each source, into the source of each copy. */
function sourcesOf(follows: Table<unknown>, uses: Table<Use>): Table<string> {
  const stores = Object.keys(uses).filter((name) => uses[name]!.model.store !== undefined);
  const sources: { [copy: string]: string } = {};
  for (const [source, copies] of Object.entries(follows)) {
    if (!Array.isArray(copies)) fail(`\`follows.${source}\` must be a list of stores`);
    for (const name of [source, ...copies]) {
      if (!stores.includes(name)) {
        fail(`\`follows\` names \`${name}\`, which is not a store in \`uses\`${didYouMean(String(name), stores)}`);
      }
      if (!uses[name]!.model.methods.includes("write")) fail(`\`follows\` names \`${name}\`, which has no \`write\``);
    }
    if (uses[source]!.model.store!.isCache) {
      fail(`\`${source}\` cannot be a source in \`follows\`: a cache drops values`);
    }

    for (const copy of copies as readonly string[]) {
      if (copy === source) fail(`\`${copy}\` cannot follow itself`);
      if (Object.hasOwn(sources, copy)) fail(`\`${copy}\` can follow only one store`);
      sources[copy] = source;
    }
  }
  return sources;
}
