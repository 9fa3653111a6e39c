/**
 * Warns of faults that did not happen. The run looks like a test under those faults, and is none. There are two cases:
 *
 * - unstarted: the fault's time or triggering event never came;
 * - missed: it started, but found no node to affect, such as a crash of the leader while there is none.
 */
import { countOf, formatInstant } from "../../explain/index.ts";
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import { metricInfo } from "../../metrics/index.ts";
import type { Claim } from "../../metrics/kinds/gaps.ts";
import type { AnyProtocol } from "../../protocol.ts";
import type { FaultResult } from "../../result/result.ts";
import type { Run } from "../../run/run.ts";
import { didYouMean } from "../../scenario/reading/diagnostics.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { ACKNOWLEDGEMENT } from "../../world/clients/operation.ts";
import type { FaultConfig } from "../../world/config.ts";
import type { UnstartedFault } from "../../world/faults/schedule.ts";
import { hasDurableFields, UNPERSISTED, waitsForUnpersisted } from "../../world/faults/unpersisted.ts";

const MAX_NAMED_FAULTS = 3;

/** Generated faults often miss, so only those that the file lists count. */
export function unfiredFaults(unstarted: readonly UnstartedFault[], scenario: Scenario, endNs: number): Remark[] {
  const listed = unstarted.filter(({ index, config }) => !isGenerated(index, scenario) && config.kind !== "heal");

  const warnings = listed.slice(0, MAX_NAMED_FAULTS).map((fault) => {
    const reason = whyUnstarted(fault, endNs) + hintOf(fault, scenario.protocol);
    const name = nameOf(fault.config);
    const nth = positionAmongNamesakes(fault, scenario);
    return remark("fault.unstarted", nth === 1 ? name : `${name} ${nth}`, { name, nth, reason });
  });
  const unnamed = listed.length - warnings.length;
  if (unnamed > 0) warnings.push(remark("fault.moreUnstarted", "", { count: unnamed }));
  return warnings;
}

/** For faults that started and found no node to affect. */
export function missedFaults(
  faults: readonly FaultResult[],
  { protocol, random }: Scenario,
  whyMissed: (fault: FaultResult) => string | undefined,
): Remark[] {
  const effective = faults.filter(({ did: hadEffect }) => hadEffect);
  if (faults.length > 0 && effective.length === 0) {
    const code = random === undefined ? "fault.allMissed" : "fault.randomMissed";
    return [remark(code, partWithElections(protocol) ?? "", "")];
  }
  if (random !== undefined) return [];

  // A fault that repeats has missed only if every occurrence has.
  const effectiveNames = new Set(effective.map(({ name }) => name));
  const missed = faults.filter(({ name, fault: kind }) => !effectiveNames.has(name) && kind !== "heal");
  const missedNames = [...new Set(missed.map(({ name }) => name))];
  return missedNames.slice(0, MAX_NAMED_FAULTS).map((name) => {
    const warning = remark("fault.missed", name);
    const first = missed.find((fault) => fault.name === name)!;
    const reason = whyMissed(first);
    return reason === undefined ? warning : { ...warning, text: `${warning.text}, because ${reason}` };
  });
}

/** Whether the scenario lists faults, and none took effect. One that waits for a missed `persist()` is meant not to. */
export function hasMissedAllFaults(faults: readonly FaultResult[], scenario: Scenario): boolean {
  const shouldTakeEffect = (config: FaultConfig, index: number): boolean =>
    !isGenerated(index, scenario) && config.kind !== "heal" && !waitsForUnpersisted(config, scenario.protocol);
  return scenario.world.faults.some(shouldTakeEffect) && !faults.some(({ did: hadEffect }) => hadEffect);
}

/**
 * A limit that the user stated is about the scenario's faults, and so is any limit on outages or on availability. If no
 * fault took effect, it holds untested. A hunt's generated runs are judged together instead.
 */
export function missedFaultsGap(claim: Claim, faults: readonly FaultResult[], run: Run): string | undefined {
  const { scenario, options } = run;
  const kind = metricInfo(claim.metric)?.kind;
  const limitsOutages = claim.isUpperBound ? kind === "outage" : kind === "availability";
  const isExpected = scenario.expect.some((limit) => limit.type === "metric" && limit.metric === claim.metric);
  const isStated = isExpected && options.isGenerated !== true;
  if (!(limitsOutages || isStated) || !hasMissedAllFaults(faults, scenario)) return undefined;
  return "no fault affected any node; correct the faults' targets or triggers, or remove the faults";
}

/** A fault starts `at` a time, `every` so often, or `when` an event has occurred for the `nth` time. */
function whyUnstarted({ config: { start }, seen: occurrences }: UnstartedFault, endNs: number): string {
  const runEndedFirst = `the run ended first, at ${formatInstant(endNs)}`;
  if (start.type === "at") return runEndedFirst;
  if (start.type === "every") return "no occurrence fits into its time window and the run";

  if (occurrences >= start.nth) {
    const windowEndNs = start.between?.[1] ?? Infinity;
    if (windowEndNs > endNs) return runEndedFirst;
    return `${start.event} occurred, but the fault would have outlasted its time window. Widen \`between\`, or shorten \`for\``;
  }

  const inWindow = start.between === undefined ? "" : " in its time window";
  if (occurrences === 0) return `the event ${start.event} did not occur${inWindow}`;
  const times = countOf(occurrences, "time");
  return `it waits for occurrence ${start.nth} of ${start.event}, which occurred ${times}${inWindow}`;
}

/** A likely cause, if the triggering event never occurred. */
function hintOf({ config, seen: occurrences }: UnstartedFault, protocol: AnyProtocol): string {
  if (config.start.type !== "when" || occurrences > 0) return "";
  if (waitsForUnpersisted(config, protocol)) {
    return hasDurableFields(protocol) ? "" : "; the protocol has no `durable` fields";
  }

  // A protocol without `events` may emit any, so a misspelt one cannot be rejected when the scenario is read.
  const mayBeMisspelt = protocol.events === undefined && config.start.event !== ACKNOWLEDGEMENT;
  return mayBeMisspelt ? didYouMean(config.start.event, [ACKNOWLEDGEMENT, UNPERSISTED]) : "";
}

/** 1 for the first listed fault with that name. */
function positionAmongNamesakes({ index, config }: UnstartedFault, scenario: Scenario): number {
  const earlier = scenario.world.faults.filter((_, at) => at < index && !isGenerated(at, scenario));
  return earlier.filter((fault) => nameOf(fault) === nameOf(config)).length + 1;
}

/** The first inner protocol that elects a leader. */
function partWithElections({ events }: AnyProtocol): string | undefined {
  const event = Object.keys(events ?? {}).find((name) => name.endsWith("/election.won"));
  return event?.split("/")[0];
}

const nameOf = ({ name, kind }: FaultConfig): string => name ?? kind;

const isGenerated = (index: number, { random }: Scenario): boolean => random?.isGenerated[index] === true;
