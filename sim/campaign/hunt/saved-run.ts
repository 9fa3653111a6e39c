/**
 * Decides whether a failing run of an earlier hunt is a fair test of the protocol as it is today, and with which checks.
 *
 * A generated scenario pins options, faults and deadlines that follow from the protocol's declarations. If a fix changes
 * those, as by assuming a bound on clock errors, the old scenario may fail a correct protocol. So a run is saved with the
 * declarations that it depends on. A function among them is compared by its result for that run, except for an action
 * in `swarm.actions`, of which only the name is compared.
 */
import type { AnyProtocol } from "../../protocol.ts";
import { declaredToHunts } from "../../scenario/contract/assumptions.ts";
import { toleranceOf, toleratesBrokenLinks } from "../../scenario/contract/sufficiency.ts";
import { turnsOffGuarantees } from "../../scenario/protocol/added-guarantees.ts";
import { anyPlanOf } from "../checks/generated.ts";
import { guaranteesOf, planChecks } from "../checks/plan.ts";
import { isEqual, readData, writeData } from "../shrink/data.ts";
import type { Fields, SwarmData } from "../swarm/data.ts";
import type { Generation } from "../swarm/generate.ts";
import { runOf } from "../swarm/swarm-run.ts";
import { isDuration } from "../swarm/timescale.ts";
import { shapesOf, weakens } from "../swarm/written-options.ts";

export interface SavedRun {
  /** The scenario, as the search ran it. */
  readonly text: string;
  readonly declarations: string;
  /** What the protocol guaranteed in it. */
  readonly guarantees: Fields;
}

export type HuntedProtocol = Pick<Generation, "protocol" | "profile" | "stated">;

export function savedRun(text: string, hunted: HuntedProtocol): SavedRun {
  const data = readData(text) as SwarmData;
  return { text, declarations: declarationsFor(data, hunted), guarantees: guaranteesOf(hunted.protocol, data) };
}

/** The scenario with today's guarantees. Undefined if today's hunt might not generate it. */
export function textForToday(saved: SavedRun, hunted: HuntedProtocol): string | undefined {
  const today = savedRun(saved.text, hunted);
  if (today.declarations !== saved.declarations) return undefined;
  if (isEqual(today.guarantees, saved.guarantees)) return saved.text;

  const { protocol, stated } = hunted;
  const data = readData(saved.text) as SwarmData;
  const isStated = (name: string): boolean => name === "invariants" || name in (stated.expect ?? {});
  const isUnchanged = (name: string): boolean =>
    name in today.guarantees && isEqual(today.guarantees[name], saved.guarantees[name]);
  const kept = Object.entries(data.expect ?? {}).filter(([name]) => isStated(name) || isUnchanged(name));

  // The run has no time for another deadline, so it takes only the new guarantees that hold in any run.
  const safety = turnsOffGuarantees(stated)
    ? {}
    : planChecks({ purpose: "walk", protocol, data, settles: false }).expect;
  const added = Object.entries(safety).filter(([name]) => !isStated(name) && !isUnchanged(name));
  return writeData({ ...data, expect: Object.fromEntries([...kept, ...added]) });
}

function declarationsFor(data: SwarmData, { protocol, profile }: HuntedProtocol): string {
  const run = runOf(protocol, data);
  const declarations = [
    boundingOptions(protocol, data),
    declaredToHunts(protocol),
    anyPlanOf(protocol, run),
    toleranceOf(protocol, run),
    toleratesBrokenLinks(protocol, run),
    protocol.client,
    // Timeouts that are constants in the source set the lengths of faults and quiet periods too.
    [profile.leastNodes, profile.timeoutMs, profile.periodsMs],
  ];
  return JSON.stringify(declarations);
}

/** The options that the scenario pins, and those that bound its faults and times. A part's options are `fields`. */
function boundingOptions(protocol: AnyProtocol, { options = {} }: SwarmData) {
  return Object.entries(shapesOf(protocol)).filter(
    ([name, shape]) => name in options || isDuration(shape) || weakens(shape) || shape.type === "fields",
  );
}
