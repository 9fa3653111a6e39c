/**
 * The gate's rule for faults. A written fault may go, be shorter or target fewer nodes. It keeps its kind, because no
 * kind is gentler than another: a one-way block can stall a design that survives a partition.
 */
import { seconds } from "../../../kernel/time.ts";
import { stays } from "../../../world/faults/index.ts";
import { isFields } from "../../swarm/data.ts";
import { faultsOf, isEqual, pick, pinsOf, startOf, timeOf, timeText, without } from "../data.ts";
import type { Fields, ScenarioData } from "../data.ts";
import { kindOf, TIMING_KEYS, withoutSingletons } from "../kinds.ts";
import type { FoundRun } from "./gate.ts";
import { ROUNDING_NS, unmatched } from "./parts.ts";

/** These kinds can lose the same messages as a list of pins, in one line. */
const MESSAGE_LOSSES = ["block", "isolate"];

export function allowsFaults(candidate: ScenarioData, before: ScenarioData, found: FoundRun): boolean {
  const faults = faultsOf(candidate);
  const earlier = faultsOf(before);
  const added = [...unmatched(faults, [...earlier, ...joined(earlier)], isPartOf, isTimedByRun)];

  const replacesPins = lostPinCount(candidate) < lostPinCount(before);
  const replacements = added.filter((fault) => !(replacesPins && MESSAGE_LOSSES.includes(kindOf(fault))));
  if (replacements.length > 0 && !couldBeGenerated(replacements, candidate, before, found)) return false;

  return keepsRepairs(faults, earlier);
}

const lostPinCount = (data: ScenarioData): number => pinsOf(data).filter(({ lost }) => lost === true).length;

function couldBeGenerated(
  replacements: readonly Fields[],
  candidate: ScenarioData,
  before: ScenarioData,
  { original, generated }: FoundRun,
): boolean {
  if (!generated.hasFaults) return false;
  const generatedOf = (data: ScenarioData): Fields[] => [
    ...unmatched(faultsOf(data), generated.writtenFaults, isPartOf, isTimedByRun),
  ];

  // Only a generated fault can be replaced.
  const earlierKinds = generatedOf(before).map(kindOf);
  if (earlierKinds.length === 0 && pinsOf(before).length === 0) return false;

  // A hunt leaves nodes down only as far as the protocol tolerates that.
  const permanentCount = (data: ScenarioData): number => faultsOf(data).filter(isPermanent).length;
  if (permanentCount(candidate) > permanentCount(before)) return false;

  const firstNs = Math.min(generated.faultsFromNs, ...generatedOf(original).map(earliestStartOf));
  const firstSecondNs = Math.floor(firstNs / seconds(1)) * seconds(1);
  return replacements.every((fault) => {
    const kind = kindOf(fault);
    const isKindAllowed = earlierKinds.includes(kind) || generated.allowsFaultKind(kind);
    return isKindAllowed && earliestStartOf(fault) >= firstSecondNs;
  });
}

const isPermanent = (fault: Fields): boolean => !("for" in fault) && stays(kindOf(fault));

/** A `heal` or a `restart` stays as long as a fault that it may end, because that fault would otherwise last longer. */
function keepsRepairs(faults: readonly Fields[], earlier: readonly Fields[]): boolean {
  const mayEnd = (repair: Fields, fault: Fields): boolean => {
    if (!stays(kindOf(fault))) return false;
    if ("restart" in repair && !("crash" in fault)) return false;

    const { heal } = repair;
    const namesFault = heal !== undefined && earlier.some(({ name }) => name === heal);
    if (namesFault && fault["name"] !== heal) return false;

    const repairNs = timeOf(repair["at"]) ?? Infinity;
    return earliestStartOf(fault) <= repairNs && (isPermanent(fault) || repairNs < endOf(fault));
  };
  const neededRepairs = (items: readonly Fields[]): Fields[] =>
    items.filter((item) => ("heal" in item || "restart" in item) && faults.some((fault) => mayEnd(item, fault)));

  return neededRepairs(faults).length >= neededRepairs(earlier).length;
}

/** A series, a range of times or a wait for an event. */
const isTimedByRun = (fault: Fields): boolean =>
  timeOf(fault["at"]) === undefined || ("for" in fault && timeOf(fault["for"]) === undefined);

const windowOf = ({ between }: Fields): (number | undefined)[] => (Array.isArray(between) ? between.map(timeOf) : []);

export const earliestStartOf = (fault: Fields): number => timeOf(fault["at"]) ?? windowOf(fault)[0] ?? 0;

const lengthOf = (fault: Fields): number => timeOf(fault["for"]) ?? Infinity;

const endOf = (fault: Fields): number => startOf(fault) + lengthOf(fault);

/** One fault for each chain of equal faults that overlap. It has the same effect as the chain. */
export function joined(faults: readonly Fields[]): Fields[] {
  const timed = faults.filter((fault) => "for" in fault && !isTimedByRun(fault));
  const chains: Fields[] = [];

  for (const fault of timed.toSorted((a, b) => startOf(a) - startOf(b))) {
    const position = chains.findLastIndex((chain) => isEqual(without(chain, "at", "for"), without(fault, "at", "for")));
    const chain = chains[position];
    if (chain === undefined || endOf(chain) < startOf(fault)) chains.push(fault);
    else chains[position] = { ...chain, for: timeText(Math.max(endOf(chain), endOf(fault)) - startOf(chain)) };
  }
  return chains.filter((chain) => !faults.includes(chain));
}

function isPartOf(fault: Fields, earlier: Fields): boolean {
  const kind = kindOf(earlier);
  const settingsOf = (item: Fields): Fields => without(item, kind, ...TIMING_KEYS);
  if (kindOf(fault) !== kind || !isEqual(settingsOf(fault), settingsOf(earlier))) return false;

  return isWithin(fault, earlier) && targetsFewer(fault[kind], earlier[kind]);
}

function isWithin(fault: Fields, earlier: Fields): boolean {
  if (earliestStartOf(fault) < earliestStartOf(earlier) - ROUNDING_NS) return false;

  if (isTimedByRun(fault)) {
    const triggerOf = (item: Fields): Fields => pick(item, "at", "every", "when", "nth", "after", "for");
    const lastOf = (item: Fields): number => windowOf(item)[1] ?? Infinity;
    return isEqual(triggerOf(fault), triggerOf(earlier)) && lastOf(fault) <= lastOf(earlier);
  }
  if (isTimedByRun(earlier)) {
    return ("for" in fault || !("for" in earlier)) && lengthOf(fault) <= lengthOf(earlier);
  }

  // An instant has no later part.
  if (!("for" in earlier) && startOf(fault) > startOf(earlier) + ROUNDING_NS) return false;
  return endOf(fault) <= endOf(earlier) + 2 * ROUNDING_NS;
}

/** A selector such as `leader` stays, because another node may lead in the fixed design. */
function targetsFewer(target: unknown, earlier: unknown): boolean {
  if (isEqual(withoutSingletons(target), withoutSingletons(earlier)) || earlier === "all") return true;

  // With `rest`, a node that leaves one side joins the other.
  const sides = isFields(earlier) ? Object.values(earlier) : [earlier].flat();
  if (sides.includes("rest")) return false;

  if (Array.isArray(earlier)) return [target].flat().every((name) => earlier.includes(name));
  if (!isFields(target) || !isFields(earlier)) return false;

  const nodeKeys = ["nodes", "from", "to"];
  const holdsFewerMessages = Number(target["count"] ?? Infinity) <= Number(earlier["count"] ?? Infinity);
  return (
    holdsFewerMessages &&
    isEqual(without(target, ...nodeKeys, "count"), without(earlier, ...nodeKeys, "count")) &&
    nodeKeys.every((key) => targetsFewer(target[key], earlier[key]))
  );
}
