/**
 * Makes room for one long outage in a written scenario, by inserting time. Every later fault, scripted operation and
 * end time is delayed by the same amount. With 30 s inserted at 2 s, a crash at 1 s stays, and one at 3 s is at 33 s.
 *
 * `data` is the scenario as plain data, which is what gets edited, and `scenario` is its loaded form. A `random`
 * item of `faults` asks for random faults, and its `kinds` and `nodes` also limit the added outage.
 */
import { NS_PER_MS } from "../../kernel/time.ts";
import type { Dice } from "../../scenario/random/dice.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import {
  formatDuration,
  formatDurationRange,
  parseDuration,
  parseDurationRange,
} from "../../scenario/values/quantities.ts";
import { servingNodes } from "../assess/remedies.ts";
import { isFields, millisecondsOf, time, type Fields, type SwarmData } from "../swarm/data.ts";
import { OUTAGES } from "../../scenario/contract/features.ts";
import { OUTAGE_KINDS } from "./timers.ts";
import { excludedFeatures } from "../../scenario/contract/assumptions.ts";

/** The share of runs that prolong the scenario's own outage, if it has one. The other runs add an outage. */
const PROLONGED_SHARE = 0.5;
/**
 * The range in which an added outage starts, as shares of the workload. The `progress` check may need the second
 * half.
 */
const START = [0.1, 0.4] as const;
/** A script resumes within this last share of an outage, by when the long timer that is being tested has expired. */
const SCRIPT_OVERLAP = 0.15;

/** `lengthMs` of extra time, right after `atMs`. */
interface Insertion {
  readonly atMs: number;
  readonly lengthMs: number;
}

const itemsOf = (list: unknown): Fields[] => (Array.isArray(list) ? list.filter(isFields) : []);
const randomItems = ({ faults }: SwarmData): Fields[] => itemsOf(itemsOf(faults).map(({ random }) => random));

/** Whether the scenario says how long its random faults last. */
export const hasFaultLength = (data: SwarmData): boolean => randomItems(data).some((random) => "length" in random);

/** The outages of one node that the protocol and a `random` item allow. */
function allowedOutages(data: SwarmData, { protocol, world: { nodes } }: Scenario): Fields[] {
  const excluded = [...excludedFeatures(protocol), ...(nodes.length > 1 ? [] : ["isolate", "partition"])];
  const stated = randomItems(data);
  return (stated.length > 0 ? stated : [{}]).flatMap(({ kinds = OUTAGES, nodes: targets = "all" }: Fields) => {
    const victims = nodes.filter((node) => targets === "all" || [targets].flat().includes(node));
    return [...OUTAGES, "partition"]
      .filter((kind) => [kinds].flat().includes(kind) && !excluded.includes(kind))
      .flatMap((kind) => victims.map((node) => ({ [kind]: kind === "partition" ? [node, "rest"] : node })));
  });
}

/** Delays a time, a range of times or a list of them, if it starts after the insertion. */
function delayed(times: unknown, insertion: Insertion): unknown {
  if (Array.isArray(times)) return times.map((item) => delayed(item, insertion));
  if (typeof times !== "string") return times;
  const [fromNs, untilNs] = parseDurationRange(times);
  const byNs = fromNs / NS_PER_MS > insertion.atMs ? insertion.lengthMs * NS_PER_MS : 0;
  return formatDurationRange([fromNs + byNs, untilNs + byNs]);
}

const delayedItems = (items: unknown, insertion: Insertion): Fields[] =>
  itemsOf(items).map((item) => ({
    ...item,
    ...("at" in item && { at: delayed(item["at"], insertion) }),
    ...("between" in item && { between: delayed(item["between"], insertion) }),
  }));

/** Lengthens the stage of load that is in progress at the insertion. */
function prolongedStages(stages: Fields[], fromMs: number, { atMs, lengthMs }: Insertion): Fields[] {
  let endMs = fromMs;
  return stages.map((stage) => {
    const startMs = endMs;
    endMs += typeof stage["for"] === "string" ? parseDuration(stage["for"]) / NS_PER_MS : 0;
    return startMs <= atMs && atMs < endMs ? { ...stage, for: time(endMs - startMs + lengthMs) } : stage;
  });
}

/** The scenario with all of its times adjusted for the insertion. */
function withInsertion(data: SwarmData, { world }: Scenario, insertion: Insertion): SwarmData {
  const { from, until, clients } = world.workload;
  const { script, rate } = data.workload ?? {};
  const workload = {
    ...data.workload,
    ...(from > 0 && { from: delayed(formatDuration(from), insertion) }),
    until: delayed(formatDuration(until), insertion),
    ...(Array.isArray(script) && { script: delayedItems(script, insertion) }),
    ...(Array.isArray(rate) && { rate: prolongedStages(itemsOf(rate), from / NS_PER_MS, insertion) }),
  };
  return {
    ...data,
    duration: delayed(formatDuration(world.duration), insertion),
    ...(clients > 0 && { workload }),
    faults: delayedItems(data.faults, insertion),
  };
}

/**
 * When an added outage starts, and how much time to insert there: the outage's length, less any overlap with a
 * script.
 */
function insertionFor(data: SwarmData, { world }: Scenario, outageMs: number, dice: Dice): Insertion {
  const { from, until } = world.workload;
  const stepsMs = itemsOf(data.workload?.["script"]).flatMap(({ at }) => millisecondsOf(at) ?? []);
  if (stepsMs.length === 0) {
    const startNs = from + dice.between(...START) * (until - from);
    return { atMs: Math.ceil(startNs / NS_PER_MS), lengthMs: outageMs };
  }

  // With a script, the outage starts no later than a random step, and the later steps resume near its end.
  const lastMs = Math.max(...stepsMs);
  const atMs = Math.floor(dice.between(0.5, 1) * dice.pick(stepsMs));
  const overlapMs = Math.min(SCRIPT_OVERLAP * outageMs, dice.between(0, 1) * (lastMs - atMs));
  return { atMs, lengthMs: outageMs - Math.floor(overlapMs) };
}

/**
 * Replaces the random faults by one outage of `outageMs`. It either prolongs an outage that the scenario lists, or adds
 * one. Undefined if neither is possible.
 */
export function withLongOutage(
  data: SwarmData,
  scenario: Scenario,
  outageMs: number,
  dice: Dice,
): SwarmData | undefined {
  const writtenFaults = itemsOf(data.faults).filter((item) => !("random" in item));
  const prolongable = writtenFaults.filter((item) => {
    const isTimedOutage = OUTAGE_KINDS.some((kind) => kind in item) && millisecondsOf(item["at"]) !== undefined;
    return isTimedOutage && (millisecondsOf(item["for"]) ?? Infinity) < outageMs;
  });
  const allowed = allowedOutages(data, scenario);

  if (prolongable.length > 0 && (allowed.length === 0 || dice.chance(PROLONGED_SHARE))) {
    const chosen = dice.pick(prolongable);
    const faults = writtenFaults.map((item) => (item === chosen ? { ...item, for: time(outageMs) } : item));
    const lengthMs = Math.ceil(outageMs - millisecondsOf(chosen["for"])!);
    return withInsertion({ ...data, faults }, scenario, { atMs: millisecondsOf(chosen["at"])!, lengthMs });
  }
  return allowed.length === 0 ? undefined : withAddedOutage(data, scenario, outageMs, dice, () => dice.pick(allowed));
}

/** An outage of the leader replaces the random faults. Undefined unless it is allowed for every node that may lead. */
export function withLeaderOutage(
  data: SwarmData,
  scenario: Scenario,
  { kind, outageMs }: { readonly kind: string; readonly outageMs: number },
  dice: Dice,
): SwarmData | undefined {
  const victims = allowedOutages(data, scenario).map((outage) => outage[kind]);
  if (!servingNodes(scenario).every((node) => victims.includes(node))) return undefined;
  return withAddedOutage(data, scenario, outageMs, dice, () => ({ [kind]: "leader" }));
}

function withAddedOutage(
  data: SwarmData,
  scenario: Scenario,
  outageMs: number,
  dice: Dice,
  fault: () => Fields,
): SwarmData {
  const writtenFaults = itemsOf(data.faults).filter((item) => !("random" in item));
  const insertion = insertionFor(data, scenario, outageMs, dice);
  const outage = { at: `${insertion.atMs}ms`, for: time(outageMs), ...fault() };
  return withInsertion({ ...data, faults: [...writtenFaults, outage] }, scenario, insertion);
}
