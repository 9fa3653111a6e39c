/** What the protocol may assume of the run that was found. A smaller run without it could fail the correct protocol too. */
import { median } from "../../kernel/distribution.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { baseChecksOf, bundledProtocols } from "../../protocol/invariants/bundled.ts";
import { settlingTimeOf } from "../../protocol/invariants/settling.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Failure } from "../jobs/job.ts";
import { readOptions, shapesOf, weakens } from "../swarm/written-options.ts";
import { durationsOf } from "../swarm/timescale.ts";
import { sectionOf, timeOf, type Fields, type ScenarioData } from "./data.ts";
import { NEEDS_RECOVERY } from "./fair.ts";
import type { FoundRun } from "./gate/gate.ts";
import type { Observation } from "./observe.ts";

type Check = (candidate: ScenarioData) => boolean;

const optionsOf = (protocol: AnyProtocol, data: ScenarioData): Fields =>
  readOptions(protocol, sectionOf(data, "options"));

/** Whether the check fails only after a period without operations and faults. */
export function isJudgedAtEnd({ name }: Failure, { protocol, world }: Scenario, { failedNs }: Observation): boolean {
  const hasOnEnd = protocol.invariants?.some((invariant) => invariant.name === name && invariant.onEnd !== undefined);
  return (hasOnEnd === true && failedNs >= world.duration) || name.endsWith(".last") || NEEDS_RECOVERY.includes(name);
}

/**
 * The original's quiet time is known to be enough only for options with durations up to the original's. An architecture
 * needs no such rule, because its run skips the check without its settling time. `fair.ts` covers the guarantees.
 */
export function keepsShortDelays({ original, scenario, target, observation }: FoundRun): Check {
  const { protocol, world } = scenario;
  const isAtEnd = isJudgedAtEnd(target, scenario, observation) && !NEEDS_RECOVERY.includes(target.name);
  if (!isAtEnd || settlingTimeOf(protocol, world.options) > 0) return () => true;

  const delaysOf = (data: ScenarioData): number[] =>
    durationsOf(protocol, optionsOf(protocol, data)).map(({ delayNs }) => delayNs);
  const longest = delaysOf(original);
  return (candidate) => delaysOf(candidate).every((delayNs, position) => delayNs <= longest[position]!);
}

/**
 * Any protocol stalls a client that gives up before it can recover, so the clients keep their patience. They need not
 * keep trying, because a copy of the run does that. A mutant is compared with its protocol instead.
 */
export function keepsClientsPatient({ name }: Failure, original: ScenarioData, { mutant }: Scenario): Check {
  if (name !== "progress" || mutant !== undefined) return () => true;
  const patienceOf = ({ workload = {} }: ScenarioData): string =>
    JSON.stringify(["timeout", "retry", "target"].map((key) => workload[key]));
  return (candidate) => patienceOf(candidate) === patienceOf(original);
}

/** A user's option with `weakens` selects the code under test. Unlike a bundled one's, its default may be the bug. */
export function keepsOwnSwitches(original: ScenarioData, protocol: AnyProtocol): Check {
  const bundled = (baseChecksOf(protocol)?.origin ?? bundledProtocols.get(protocol.name))?.options ?? {};
  const names = Object.entries(shapesOf(protocol))
    .filter(([name, shape]) => weakens(shape) && !(name in bundled))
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
