/**
 * `defineArchitecture` turns a design, such as a service with a database and a queue, into one protocol. Each store
 * or broker in `uses` becomes a *part*, which is a protocol embedded in another (`hosting.ts`, `models/`). The
 * top-level protocol runs the services' handlers (`service/`). The events that it emits are in `trace/architecture.ts`.
 *
 * `follows: { db: ["index"] }` declares the store `index` a *copy* of its *source* `db`. Each copy gets an
 * `ArrivalTracker`, which decides when a write of the source has reached it (`follows/`).
 */
import { sumBy } from "../data/sum.ts";
import { withBundledChecks } from "../protocol/invariants/bundled.ts";
import { placeOfThrow } from "../runtime/thrown.ts";
import type { HandlerDoubt } from "../trace/architecture.ts";
import { defineSystem, seconds, type AnyProtocol, type Role, type Shape } from "../protocol.ts";
import { withSettlingTime } from "../protocol/invariants/settling.ts";
import { withArchitecture, type EndCheck } from "../runtime/architecture.ts";
import { ASSERTIONS, assertionsHold } from "./assertions.ts";
import { consumerInvariants } from "./consumers.ts";
import { doubtsOf } from "./doubts.ts";
import { ruleChecks } from "./eventually.ts";
import { ArrivalTracker } from "./follows/arrivals.ts";
import { copyConverges, everyChangeArrives } from "./follows/invariants.ts";
import { copyMetrics, copyWork } from "./follows/metrics.ts";
import { partsOf, rolesOf } from "./hosting.ts";
import { layoutOf, usesPort } from "./layout.ts";
import { mapTable, type Table } from "./messages.ts";
import { reachOf } from "./reach.ts";
import { repeatMetrics } from "./repeats.ts";
import { serviceEvents, serviceMetrics, serviceProtocol } from "./service/index.ts";
import { longestInput, serviceOptions } from "./service/options.ts";
import { Replayer } from "./service/replay.ts";
import type { ArchitectureDefinition, ArchitectureUses } from "./types.ts";
import { wire, type Use, type Wiring } from "./wiring.ts";

const merged = <Item>(tables: readonly Table<Item>[]): Table<Item> => Object.assign({}, ...tables);

/** Extra settling time, for the backlog that a fault leaves. */
const MARGIN = seconds(2);

/**
 * How long the architecture needs after a fault before its end-of-run checks apply, rounded up to seconds. The models
 * recover concurrently, but a message may wait first for the slowest store and then for the slowest broker.
 */
function settlingTime(wiring: Wiring, options: any): number {
  const { uses, services } = wiring;

  // A periodic job gets two periods, because it may just have missed a row. They add up, as one job may feed the next.
  const jobsTime = sumBy(periodsOf(wiring), (period) => 2 * period);
  const slowestRecovery = (kind: "store" | "broker"): number =>
    Math.max(0, ...Object.values(uses).map(({ name, model }) => (model[kind] ? model.recoveryTime(options[name]) : 0)));
  const inputTime = Math.max(...Object.keys(services).map((name) => longestInput(options[name])));

  const total = slowestRecovery("store") + slowestRecovery("broker") + inputTime + jobsTime + MARGIN;
  return Math.ceil(total / seconds(1)) * seconds(1);
}

/** The period of each job, which is a handler that `every` runs periodically. */
const periodsOf = ({ services }: Wiring): number[] =>
  Object.values(services).flatMap(({ periods }) => Object.values(periods));

const storesOf = ({ uses }: Wiring): string[] => Object.keys(uses).filter((name) => uses[name]!.model.store);

/** A cache is exempt from "every change arrives": it need not receive a change to a key that it does not hold. */
const withoutCaches = (trackers: readonly ArrivalTracker[]) => trackers.filter(({ isCache }) => !isCache);

/** Joins bundled models with your own handlers. The result is a protocol. Throws a TypeError if the definition is wrong. */
export function defineArchitecture<
  const Uses extends ArchitectureUses = {},
  Service extends string = string,
  Method extends string = never,
>(definition: ArchitectureDefinition<Uses, Service, Method>): AnyProtocol {
  const wiring = wire(definition as ArchitectureDefinition<any, string>);
  const { uses, services, entry, operations, sources, rules } = wiring;
  const replayer = new Replayer(wiring);
  const trackers = Object.entries(sources).map(
    ([copy, source]) => new ArrivalTracker(wiring, uses[source]!, uses[copy]!),
  );

  // Whether an `eventually` rule or a `follows` may read the store's final contents.
  const isChecked = (use: Use): boolean =>
    Object.keys(rules).length > 0 || trackers.some(({ source, copy }) => use === source || use === copy);
  const settling = (options: unknown): number => settlingTime(wiring, options);

  const system: AnyProtocol = defineSystem<any, any, any, any, any>({
    ...serviceProtocol(replayer),
    name: definition.name,
    summary: definition.summary ?? `An architecture of the services ${Object.keys(services).join(", ")}.`,
    ...(operations.every((f) => f === "read" || f === "write") && { model: "kv" }),
    client: { target: "any", retries: false },
    parts: merged(Object.values(uses).map((use) => partsOf(use, isChecked(use)))),
    roles: {
      ...mapTable(services, (service): Role => ({
        summary: `An instance of ${service.name}.`,
        serves: service === entry,
      })),
      ...merged(Object.values(uses).map(rolesOf)),
    },
    options: mapTable(services, (_, name): Shape => ({
      type: "fields",
      fields: serviceOptions,
      summary: `The options of the service ${name}.`,
    })),
    events: serviceEvents,
    metrics: merged([...trackers.map(copyMetrics), serviceMetrics, repeatMetrics(wiring)]),
    work: Object.fromEntries(
      withoutCaches(trackers).map((tracker) => [tracker.copy.name, copyWork(tracker, settling)]),
    ),
  });
  return withBundledChecks(withChecks(system, replayer, trackers));
}

/**
 * Tells the report what a `follows` invariant examined: its two stores. `checks` counts only an `eventually` rule's.
 */
const followsCheck = ({ source, copy }: ArrivalTracker): EndCheck => ({
  source: source.name,
  examine: () => ({ checks: 0, stores: [source.name, copy.name] }),
});

/** Adds the invariants, and the description of the architecture that reports and the viewer use. */
function withChecks(system: AnyProtocol, replayer: Replayer, trackers: readonly ArrivalTracker[]): AnyProtocol {
  const { wiring } = replayer;
  let doubts: HandlerDoubt[] | undefined;

  // Pairs of an invariant and its description for the report. They are added after `defineSystem`, because they watch
  // the parts' replies, and `defineSystem` hides those from the invariants that are passed to it.
  const guarantees = [
    ...ruleChecks(wiring),
    ...withoutCaches(trackers).map((tracker) => [everyChangeArrives(tracker), followsCheck(tracker)] as const),
    ...trackers.map((tracker) => [copyConverges(tracker.source, tracker.copy), followsCheck(tracker)] as const),
  ];
  const invariants = [
    ...guarantees.map(([invariant]) => invariant),
    assertionsHold(storesOf(wiring)),
    ...system.invariants!,
    ...Object.values(wiring.uses).flatMap(consumerInvariants),
  ];

  const protocol = withArchitecture(
    { ...system, invariants },
    {
      layout: layoutOf(wiring),
      guarantees: Object.fromEntries(guarantees.map(([{ name }, check]) => [name, check])),
      periods: periodsOf(wiring),
      reachOf: ({ service, handler }) => reachOf(wiring, wiring.services[service]!.handlers[handler]!),
      doubts: () => (doubts ??= doubtsOf(wiring)),
      placeOfShortSleep: (handler) => placeOfThrow(replayer.shortSleeps.get(handler)),
      ...(usesPort(wiring, "assert") && { assertions: ASSERTIONS }),
      placesOf: (input, replies) => replayer.placesOf(input, replies),
    },
  );
  return guarantees.length === 0 ? protocol : withSettlingTime(protocol, (options) => settlingTime(wiring, options));
}
