/**
 * Finds faults and script steps that are valid, but probably do not mean what their author thinks. Each such "surprise"
 * becomes a note in the report; explain/remarks/meaning.ts has the wording. For example, `crash: leader` followed by
 * `restart: leader` restarts the new leader, not the crashed one.
 *
 * Version 2 of the scenario format removes some of them, by other defaults (`reader.defaults`) or with an error.
 */
import type { meaningKinds } from "../../explain/remarks/meaning.ts";
import type { AnyProtocol } from "../../protocol.ts";
import type { Selector } from "../../world/config.ts";
import { isWithin } from "../../world/network/link.ts";
import type { FaultTimes, ScenarioFile } from "../file.ts";
import type { FaultItem } from "../reading/collections.ts";
import type { Reader } from "../reading/reader.ts";
import { isolatedZones, isSkewWithEnd, partsOf } from "./explicit.ts";
import { likelyPartitions, unnamedNodeCount } from "./unnamed-nodes.ts";

export { checkUnnamedNodes } from "./unnamed-nodes.ts";

/** The data of a note: its kind, what it is about, and the numbers in its text. */
export interface Surprise {
  readonly kind: keyof typeof meaningKinds;
  readonly subject: string;
  readonly figures?: object | undefined;
}

const surprise = (kind: Surprise["kind"], subject: string, figures?: object): Surprise => ({ kind, subject, figures });

/** The file must have no errors. Each surprise is returned once. */
export function surprisesIn(file: ScenarioFile, protocol: AnyProtocol, reader: Reader): Surprise[] {
  const ofFaults = (file.faults ?? []).flatMap((fault, position) =>
    surprisesOfFault(fault!, position, file, protocol, reader),
  );
  const surprises = [...ofFaults, ...restartsOfAnotherNode(file), ...keysAsElements(file)];

  const distinct = new Map<string, Surprise>();
  for (const found of surprises) distinct.set(`${found.kind} ${found.subject}`, found);
  return [...distinct.values()];
}

function surprisesOfFault(
  fault: FaultItem,
  position: number,
  file: ScenarioFile,
  protocol: AnyProtocol,
  reader: Reader,
): Surprise[] {
  const surprises: Surprise[] = [];

  const sharedNode = nodeInTwoGroups(fault);
  if (sharedNode !== undefined) surprises.push(surprise("meaning.sharedNode", sharedNode));

  // `at` and `for` are ranges, so this is the earliest end.
  const { at, for: lasts } = fault.common as FaultTimes;
  const endNs = at && lasts ? at[0] + lasts[0] : 0;
  const durationNs = file.duration!;
  const outlastsDefaultDuration = reader.at("duration") === undefined && endNs > durationNs;
  if (outlastsDefaultDuration) surprises.push(surprise("meaning.faultCut", fault.kind, { endNs, durationNs }));

  const count = unnamedNodeCount(fault, file, protocol, reader.zones);
  if (count > 0) {
    surprises.push(surprise("meaning.unnamedNodes", likelyPartitions(position, reader).at(-1)!, { count }));
  }

  const zone = zoneSplitBy(fault, file, reader);
  if (zone !== undefined) surprises.push(surprise("meaning.zoneSplit", zone));

  const leavesClockWrong = !reader.defaults.resetsClocks && isSkewWithEnd(fault) && isJump(fault);
  if (leavesClockWrong) surprises.push(surprise("meaning.skewStays", ""));
  return surprises;
}

/** In version 1, isolating a zone also partitions its nodes and clients from each other. Returns such a zone. */
function zoneSplitBy(fault: FaultItem, file: ScenarioFile, reader: Reader): string | undefined {
  if (reader.defaults.isolatesWholeZones) return undefined;
  const clientZones = Object.keys(file.workload?.at ?? {});
  const locations = [...reader.zones, ...clientZones];
  const hasSeveralMembers = (zone: string): boolean =>
    locations.filter((location) => isWithin(location, zone)).length > 1;
  return isolatedZones(fault).find(hasSeveralMembers);
}

/** `crash: leader` and then `restart: leader` are about two nodes. */
function restartsOfAnotherNode({ faults = [] }: ScenarioFile): Surprise[] {
  const withoutEnd = faults.filter((fault) => !fault!.isCommand && fault!.common["for"] === undefined);
  const targets = (kind: string, role: string): boolean =>
    withoutEnd.some((fault) => fault!.kind === kind && (fault!.params.value as Selector).type === role);

  const roles = ["leader", "follower"].filter((role) => targets("crash", role) && targets("restart", role));
  return roles.map((role) => surprise("meaning.restartsAnother", role));
}

/** In a script with `add: milk` and then `read: cart`, `milk` names a set, although it was meant as an element. */
function keysAsElements({ workload }: ScenarioFile): Surprise[] {
  const script = workload?.script ?? [];
  const keysRead = new Set(script.flatMap((step) => step!["read"] ?? []));
  if (keysRead.size === 0) return [];

  for (const step of script) {
    const key = step!["add"];
    if (typeof key !== "string" || "value" in step! || keysRead.has(key)) continue;
    // A generated script has numbered keys.
    const isNumbered = /\d$/.test(key);
    if (!isNumbered) return [surprise("meaning.keyAsElement", key)];
  }
  return [];
}

/** The first node that a partition names in two of its groups. */
function nodeInTwoGroups({ kind, params, isCommand }: FaultItem): string | undefined {
  if (kind !== "partition" || isCommand) return undefined;

  const inEarlierGroups = new Set<string>();
  for (const group of params.value as Selector[]) {
    const names = partsOf(group).flatMap((selector) => (selector.type === "node" ? selector.node : []));
    const repeated = names.find((name) => inEarlierGroups.has(name));
    if (repeated !== undefined) return repeated;
    for (const name of names) inEarlierGroups.add(name);
  }
  return undefined;
}

/** Whether a `skew` makes the clock jump. */
const isJump = ({ params }: FaultItem): boolean => (params.value as { by?: number }).by !== undefined;
