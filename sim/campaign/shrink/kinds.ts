/** The passes that make each fault plainer: one time in place of a series, named nodes, and a simpler kind. */
import { mapValues } from "../../data/records.ts";
import { kindsRankedBy } from "../../faults/kinds.ts";
import { acceptsAnyMessage } from "../../runtime/any-message.ts";
import { faults as definitions } from "../../world/faults/index.ts";
import { isFields } from "../swarm/data.ts";
import { faultsOf, numberedNames, oneOrList, pick, timeOf, timeText, without } from "./data.ts";
import { withFaultAt, withFaults, type Fields } from "./data.ts";
import type { ObservedFault } from "./observe.ts";
import type { Pass } from "./pass.ts";

/** The keys that decide when a fault starts. */
const TRIGGER_KEYS = ["at", "every", "between", "when", "nth", "after"];

/** With its length, and the name by which a `heal` ends it. */
export const TIMING_KEYS = [...TRIGGER_KEYS, "for", "name"];

/** A fault's kind, or else the name of its command, which is the only key besides its timing and its `to`. */
export function kindOf(fault: Fields): string {
  const keys = Object.keys(fault);
  const kind = keys.find((key) => Object.hasOwn(definitions, key));
  return kind ?? keys.find((key) => !TIMING_KEYS.includes(key) && key !== "to") ?? "";
}

/** Of a series, only so many occurrences are tried. The last ones most often matter. */
const MAX_OCCURRENCES = 8;

const isRepeated = ({ every, when }: Fields): boolean => every !== undefined || when !== undefined;

/** Replaces a series, or a fault that waits for an event, with one of its occurrences. */
export const singleStrikes: Pass = async ({ search, observe }) => {
  const seen = faultsOf(search.data).some(isRepeated) ? observe(search.data) : undefined;
  if (seen === undefined) return;

  for (let position = faultsOf(search.data).length - 1; position >= 0; position -= 1) {
    const fault = faultsOf(search.data)[position] as Fields;
    if (!isRepeated(fault)) continue;

    const occurrences = (seen.faults[position] ?? []).slice(-MAX_OCCURRENCES).reverse();
    const candidates = occurrences.map((occurrence) => {
      const forms = [asItStruck(fault, occurrence, seen.nodes), atItsTime(fault, occurrence)];
      return search.firstAllowed(forms.map((form) => withFaultAt(search.data, position, form)));
    });
    await search.acceptsOne(candidates);
  }
};

/** Replaces ranges, series and selectors with the times and nodes of the run. A written selector must stay. */
export const explicitFaults: Pass = async ({ search, observe }) => {
  const seen = observe(search.data);
  if (seen === undefined) return;

  const occurrencesOf = (position: number): readonly ObservedFault[] => seen.faults[position] ?? [];
  const faults = faultsOf(search.data);
  const named = faults.map((fault, at) => occurrencesOf(at).map((struck) => asItStruck(fault, struck, seen.nodes)));
  const timed = faults.map((fault, at) => occurrencesOf(at).map((struck) => atItsTime(fault, struck)));
  if (await search.accepts(withFaults(search.data, named.flat()))) return;

  for (let position = faults.length - 1; position >= 0; position -= 1) {
    const candidates = [named, timed].map((forms) => withFaultAt(search.data, position, ...(forms[position] ?? [])));
    await search.accepts(search.firstAllowed(candidates));
  }
};

/** One occurrence of a fault, with its start and its length as they were in the run. */
function atItsTime(fault: Fields, { fromNs, untilNs }: ObservedFault): Fields {
  const hasRandomLength = fault["for"] !== undefined && timeOf(fault["for"]) === undefined;
  const length = hasRandomLength && untilNs !== undefined ? { for: timeText(untilNs - fromNs) } : {};
  if (timeOf(fault["at"]) !== undefined) return { ...fault, ...length };

  // A fault with a time precedes all other events of that time, and this one must follow the event that it waited for.
  const startNs = fault["when"] === undefined ? fromNs : fromNs + 1;
  return { at: timeText(startNs), ...without(fault, ...TRIGGER_KEYS), ...length };
}

/** The same, with the names of its nodes in place of selectors. */
export function asItStruck(fault: Fields, occurrence: ObservedFault, cluster: readonly string[]): Fields {
  const kind = kindOf(fault);
  const target =
    occurrence.command === undefined
      ? namedTarget(fault[kind], occurrence, cluster)
      : namedArguments(fault[kind], occurrence.command, cluster);
  return { ...atItsTime(fault, occurrence), [kind]: target };
}

/** A command's arguments, with each selector replaced by the nodes that the command was given. */
function namedArguments(written: unknown, given: unknown, cluster: readonly string[]): unknown {
  const areNodes = [given].flat().every((name) => cluster.includes(name as string));
  if (areNodes) return given;
  if (!isFields(written)) return written;

  return mapValues(written, (argument, name) => namedArguments(argument, (given as Fields | null)?.[name], cluster));
}

function namedTarget(target: unknown, { nodes, groups }: ObservedFault, cluster: readonly string[]): unknown {
  if (!hasSelector(target, cluster) || nodes.length === 0) return target;

  const sideAt = (index: number): unknown => groups?.[index] && oneOrList(groups[index]);
  if (Array.isArray(target) && groups !== undefined) {
    return target.map((side, index) => {
      if (side === "rest") return side;
      return Array.isArray(side) ? groups[index] : sideAt(index);
    });
  }
  if (!isFields(target)) return oneOrList(nodes);

  if (Array.isArray(target["link"])) return { ...target, link: [sideAt(0), sideAt(1)] };
  if (target["from"] !== undefined) {
    return { ...target, from: sideAt(0), to: target["to"] === "rest" ? "rest" : sideAt(1) };
  }
  return target["nodes"] === undefined ? target : { ...target, nodes: oneOrList(nodes) };
}

/** Whether only the run can tell which nodes these are. `all` and `rest` are as plain as names. */
function hasSelector(target: unknown, cluster: readonly string[]): boolean {
  if (typeof target === "string") return !["all", "rest", ...cluster].includes(target) && !/^c\d+$/.test(target);
  if (Array.isArray(target)) return target.some((item) => hasSelector(item, cluster));
  return isFields(target) && ["nodes", "link", "from", "to"].some((key) => hasSelector(target[key], cluster));
}

/** Makes a fault that still waits for an event start at the first such event, without a delay. */
export const plainerWaits: Pass = async ({ search }) => {
  for (let position = 0; position < faultsOf(search.data).length; position += 1) {
    for (const key of ["between", "nth", "after"]) {
      const fault = faultsOf(search.data)[position] as Fields;
      if (fault["when"] === undefined || fault[key] === undefined) continue;
      await search.accepts(withFaultAt(search.data, position, without(fault, key)));
    }
  }
};

/** The simplest first. A fault is replaced only by one of these that is simpler. */
const PLAIN_KINDS = kindsRankedBy("shrinkRank");

/** Removes a generated fault's settings, or gives it a simpler kind. */
export const plainerKinds: Pass = async ({ search, seeds, protocol }) => {
  // A guest may keep nothing on disk, as most Maelstrom nodes do. A crash then fails it for another reason.
  const mayCrash = protocol === undefined || !acceptsAnyMessage(protocol);

  for (let position = 0; position < faultsOf(search.data).length; position += 1) {
    const fault = faultsOf(search.data)[position] as Fields;
    const forms = plainerForms(fault).filter((form) => mayCrash || "crash" in fault || !("crash" in form));
    const candidates = forms.map((form) => withFaultAt(search.data, position, form));
    await search.acceptsOne(candidates, Math.min(seeds, 1));
  }
};

function plainerForms(fault: Fields): Fields[] {
  const kind = kindOf(fault);
  const timing = pick(fault, ...TRIGGER_KEYS, "for");
  const settings = Object.keys(without(fault, kind, ...TIMING_KEYS));
  const bare = settings.length > 0 || fault["name"] !== undefined ? [{ ...timing, [kind]: fault[kind] }] : [];

  const victims = victimsOf(fault[kind]);
  const plainerKindCount = PLAIN_KINDS.includes(kind) ? PLAIN_KINDS.indexOf(kind) : PLAIN_KINDS.length;
  const kinds = victims === undefined ? [] : PLAIN_KINDS.slice(0, plainerKindCount);

  return [
    ...bare,
    ...kinds.map((plainerKind) => ({ ...timing, [plainerKind]: victims })),
    ...settings.map((key) => without(fault, key)),
  ];
}

const isNameList = (value: unknown): value is readonly string[] =>
  Array.isArray(value) && value.every((name) => typeof name === "string" && name !== "rest");

/** The nodes that a simpler kind would target in its place. */
function victimsOf(target: unknown): unknown {
  if (typeof target === "string" || isNameList(target)) return target;
  if (Array.isArray(target)) return firstNamedSide(target);

  const { nodes, link, from, to } = (target ?? {}) as Fields;
  return nodes ?? firstNamedSide(Array.isArray(link) ? link : [from, to]);
}

/** By itself, `rest` would be every node. */
function firstNamedSide(sides: readonly unknown[]): unknown {
  const side = sides.find((candidate) => candidate !== "rest");
  return Array.isArray(side) ? oneOrList(side) : side;
}

/** Takes the nodes that the failure does not need out of each fault's target. */
export const fewerVictims: Pass = async ({ search }) => {
  for (let position = 0; position < faultsOf(search.data).length; position += 1) {
    let isSmaller = true;
    while (isSmaller) {
      const fault = faultsOf(search.data)[position] as Fields;
      const kind = kindOf(fault);
      const targets = smallerTargets(fault[kind], search.data["nodes"]);
      const candidates = targets.map((target) => withFaultAt(search.data, position, { ...fault, [kind]: target }));
      isSmaller = await search.acceptsOne(candidates);
    }
  }
};

/** The target without each of its nodes in turn, if it is a list of names or `all`. */
function smallerTargets(target: unknown, clusterSize: unknown): unknown[] {
  if (isFields(target)) return smallerTargets(target["nodes"], clusterSize).map((nodes) => ({ ...target, nodes }));

  const names = target === "all" && typeof clusterSize === "number" ? numberedNames("n", clusterSize) : target;
  if (!isNameList(names) || names.length < 2) return [];
  return names.map((name) => oneOrList(names.filter((other) => other !== name)));
}

/** Writes `n1` for `[n1]`. */
export const plainerLists: Pass = async ({ search }) => {
  const faults = faultsOf(search.data).map((fault) => {
    const kind = kindOf(fault);
    return { ...fault, [kind]: withoutSingletons(fault[kind]) };
  });
  await search.accepts(withFaults(search.data, faults));
};

/** A `link` stays a pair of sides. */
export function withoutSingletons(target: unknown): unknown {
  if (Array.isArray(target)) return oneOrList(target.map(withoutSingletons));
  if (!isFields(target)) return target;

  return mapValues(target, (side, key) => (key === "link" ? side : withoutSingletons(side)));
}
