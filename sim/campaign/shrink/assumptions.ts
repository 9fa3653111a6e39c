/** What the protocol may assume of the run that was found. A smaller run without it could fail the correct protocol too. */
import { median } from "../../kernel/distribution.ts";
import { ms } from "../../kernel/time.ts";
import type { AnyProtocol, Shape } from "../../protocol.ts";
import { baseChecksOf, bundledProtocols } from "../../protocol/invariants/bundled.ts";
import { settlingTimeOf } from "../../protocol/invariants/settling.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Failure } from "../jobs/job.ts";
import { readOptions } from "../swarm/written-options.ts";
import { durationsOf } from "../swarm/timescale.ts";
import { withinMs } from "../swarm/timeline.ts";
import { timeOf, type Fields, type ScenarioData } from "./data.ts";
import type { Observation, ObservedOperation } from "./observe.ts";

type Check = (candidate: ScenarioData) => boolean;

const optionsOf = (protocol: AnyProtocol, data: ScenarioData): Fields =>
  readOptions(protocol, (data["options"] ?? {}) as Fields);

/**
 * Only the original's quiet time is known to be long enough for a check at the end, and only for durations up to the
 * original's. An architecture's run needs no such rule, because it skips the check without its settling time.
 */
export function keepsQuietTime(
  { name }: Failure,
  original: ScenarioData,
  { protocol, world }: Scenario,
  look: (data: ScenarioData) => Observation | undefined,
): Check {
  const found = look(original)!;
  const hasOnEnd = protocol.invariants?.some((one) => one.name === name && one.onEnd !== undefined) === true;
  const isAtEnd = (hasOnEnd && found.failedNs >= world.duration) || name.endsWith(".last");
  if (!isAtEnd || settlingTimeOf(protocol, world.options) > 0) return () => true;
  const delaysOf = (data: ScenarioData): number[] =>
    durationsOf(protocol, optionsOf(protocol, data)).map(({ delayNs }) => delayNs);
  const longest = delaysOf(original);
  return (candidate) =>
    delaysOf(candidate).every((delayNs, at) => delayNs <= longest[at]!) &&
    (look(candidate)?.quietNs ?? -Infinity) >= (found.quietNs ?? 0);
}

/**
 * Any protocol stalls a client that gives up before it can recover. So the clients keep their patience, and one that
 * still tried shortly before the deadline of `progress` goes on doing so. A mutant is compared with its protocol instead.
 */
export function keepsClientsTrying(
  { name }: Failure,
  original: ScenarioData,
  { world, mutant }: Scenario,
  look: (data: ScenarioData) => Observation | undefined,
): Check {
  const withinNs = ms(withinMs((original["expect"] ?? {}) as Fields, "progress"));
  if (name !== "progress" || mutant !== undefined || withinNs === 0) return () => true;
  const { timeout } = world.workload;
  const patienceOf = ({ workload = {} }: ScenarioData): string =>
    JSON.stringify(["timeout", "retry", "target"].map((key) => workload[key]));
  const clientsOf = ({ faults, operations }: Observation) => {
    const deadlineNs = withinNs + Math.max(0, ...faults.flat().map(({ fromNs, untilNs }) => untilNs ?? fromNs));
    const isLateTry = ({ atNs }: ObservedOperation): boolean =>
      atNs + timeout >= deadlineNs - Math.min(timeout, withinNs / 4) &&
      atNs <= deadlineNs - Math.min(timeout, withinNs) / 2;
    const countOf = (some: readonly ObservedOperation[]): number => new Set(some.map(({ client }) => client)).size;
    const trying = countOf(operations.filter(isLateTry));
    return { isAnyTrying: trying > 0, quitting: countOf(operations) - trying };
  };
  const found = clientsOf(look(original)!);
  return (candidate) => {
    const seen = patienceOf(candidate) === patienceOf(original) ? look(candidate) : undefined;
    if (seen === undefined) return false;
    const { isAnyTrying, quitting } = clientsOf(seen);
    return !found.isAnyTrying || (isAnyTrying && quitting <= found.quitting);
  };
}

/** A user's option with `weakens` selects the code under test. Unlike a bundled one's, its default may be the bug. */
export function keepsOwnSwitches(original: ScenarioData, protocol: AnyProtocol): Check {
  const bundled = (baseChecksOf(protocol)?.origin ?? bundledProtocols.get(protocol.name))?.options ?? {};
  const names = Object.entries<Shape>(protocol.options ?? {})
    .filter(([name, shape]) => "weakens" in shape && shape.weakens === true && !(name in bundled))
    .map(([name]) => name);
  if (names.length === 0) return () => true;
  const valuesOf = (data: ScenarioData): string => {
    const options = optionsOf(protocol, data);
    return JSON.stringify(names.map((name) => options[name]));
  };
  const found = valuesOf(original);
  return (candidate) => valuesOf(candidate) === found;
}

/** About the default network's, to which any scenario may return. */
const USUAL_LATENCY_NS = 1_000_000;

/** The median latency of the scenario's slowest link. */
export function baseLatencyNs({ world: { network } }: Scenario): number {
  const links = [...network.links, ...network.zones, ...(network.regions?.latencies ?? [])];
  const medians = [network, ...links.map(({ link }) => link)].flatMap(({ latency }) =>
    latency ? median(latency) : [],
  );
  return Math.ceil(Math.max(USUAL_LATENCY_NS, ...medians));
}

/** A slower network would hide the delays that the failure needs. The passes set only constant latencies. */
export function keepsLatency(scenario: Scenario): Check {
  const mostNs = baseLatencyNs(scenario);
  return ({ network }) => (timeOf((network as Fields | undefined)?.["latency"]) ?? 0) <= mostNs;
}
