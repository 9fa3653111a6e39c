/** What differs in a random schedule for services: its kinds, its targets, the test's links, and fault points. */
import { hasEffect } from "../../faults/kinds.ts";
import { ms, NS_PER_MS } from "../../kernel/time.ts";
import type { Dice } from "../random/dice.ts";
import type { DrawnFault, RandomSettings } from "../random/schedule.ts";
import type { Scene } from "../random/victims.ts";
import { formatDuration } from "../values/quantities.ts";
import type { CodeFacts, ServiceConfig } from "./config.ts";
import { serviceKinds } from "./kinds.ts";

export interface ServicesScene extends CodeFacts {
  readonly services: readonly ServiceConfig[];
  readonly clients: readonly string[];
}

const probabilities = {
  /** That a schedule has a fault between the clients and a node, which otherwise are never separated. */
  clientLink: 0.35,
  /** That a schedule kills processes at fault points, if the code has any. */
  faultPoints: 0.6,
};
const MAX_FAULT_POINTS = 3;
const MIN_LENGTH_MS = 20;

/** TCP hides duplicates and corruption, and the patterns of `bridge` and `ring` are about quorums. */
const usualKinds = ["kill", "stop", "crash", "pause", "partition", "isolate", "block", "slow", "flaky", "clog", "skew"];
const diskKinds = ["diskSlow", "diskStall", "diskFull"];

export function isUsualForServices(kind: string, { usesDisk }: ServicesScene): boolean {
  return usualKinds.includes(kind) || kind === "slowCpu" || (usesDisk && diskKinds.includes(kind));
}

function omits({ kind, isReliable }: ServiceConfig, fault: string): boolean {
  const losesData = hasEffect(fault, "shutdown", "diskFailure", "diskDamage", "clock");
  return (isReliable && losesData) || serviceKinds[kind]?.omits?.includes(fault) === true;
}

/** The kinds that a hunt aims at a cluster. */
export const clusterKinds = (service: ServiceConfig): string[] =>
  [...usualKinds, "bridge", "ring", "diskSlow", "diskStall"].filter((kind) => !omits(service, kind));

/** The nodes that a generated selector means. */
export function namesOf(selector: unknown, nodes: readonly string[], dice: Dice): readonly string[] {
  if (Array.isArray(selector)) return selector.flatMap((one) => namesOf(one, nodes, dice));
  const counts = { all: nodes.length, random: 1, minority: (nodes.length - 1) >> 1, majority: (nodes.length >> 1) + 1 };
  const name = String(selector);
  return Object.hasOwn(counts, name) ? dice.some(nodes, counts[name as keyof typeof counts]) : [name];
}

/** The fault without the targets that cannot model it; nothing if none is left. */
function withoutOmitted(fault: DrawnFault, { services }: ServicesScene, dice: Dice): DrawnFault[] {
  const kind = Object.keys(fault).find((key) => services.some((service) => omits(service, key)));
  if (kind === undefined) return [fault];
  const value = fault[kind] as { readonly nodes?: unknown };
  const hasNodes = typeof value === "object" && "nodes" in value;
  if (typeof value === "object" && !hasNodes && !Array.isArray(value)) return [fault];
  const spared = services.filter((service) => omits(service, kind)).flatMap(({ instances }) => instances);
  const nodes = services.flatMap(({ instances }) => instances);
  const left = namesOf(hasNodes ? value.nodes : value, nodes, dice).filter((name) => !spared.includes(name));
  const selector = left.length === 1 ? left[0] : left;
  return left.length === 0 ? [] : [{ ...fault, [kind]: hasNodes ? { ...value, nodes: selector } : selector }];
}

const time = (count: number): string => formatDuration(ms(count));

function clientLinkFaults([from, until]: Window, kinds: readonly string[], scene: Scene, dice: Dice): DrawnFault[] {
  const { clients } = scene.services as ServicesScene;
  if (clients.length === 0 || !kinds.includes("block") || scene.reach !== undefined) return [];
  if (!dice.chance(scene.nodes.length === 1 ? 2 * probabilities.clientLink : probabilities.clientLink)) return [];
  const lasts = Math.min(until - from, dice.pick([200, 1_000, 3_000]));
  const node = dice.chance(0.5) ? "all" : dice.pick(scene.nodes);
  const block = dice.chance(0.7) ? { from: node, to: clients } : { from: clients, to: node };
  return [{ at: time(dice.whole(from, until - lasts)), for: time(lasts), block }];
}

function faultPointFaults([from, until]: Window, kinds: readonly string[], scene: Scene, dice: Dice): DrawnFault[] {
  const { services, faultPoints: inCode } = scene.services as ServicesScene;
  const faultPoints = [
    ...new Set([...inCode, ...services.flatMap(({ kind }) => serviceKinds[kind]?.faultPoints ?? [])]),
  ];
  const usable = ["kill", "kill", "crash", "pause"].filter((kind) => kinds.includes(kind));
  if (faultPoints.length === 0 || usable.length === 0 || scene.reach !== undefined) return [];
  if (!dice.chance(probabilities.faultPoints)) return [];
  return Array.from({ length: dice.whole(1, MAX_FAULT_POINTS) }, () => {
    const start = dice.chance(0.5) ? from : dice.whole(from, Math.floor((from + until) / 2));
    const lasts = Math.min(Math.floor((until - start) / 2), dice.pick([MIN_LENGTH_MS, 500, 2_500]));
    const nth = dice.whole(1, 4);
    const trigger = { when: dice.pick(faultPoints), ...(nth > 1 && { nth }) };
    return {
      ...trigger,
      between: [time(start), time(until)] as const,
      for: time(lasts),
      [dice.pick(usable)]: "emitter",
    };
  });
}

/** In milliseconds. */
type Window = readonly [from: number, until: number];

/** No real clock stops, and a program that waits for `Date.now()` to pass a deadline is not wrong. */
export const stopsClock = ({ skew }: DrawnFault): boolean => Object.hasOwn(Object(skew) as object, "stopped");

export function forServices(faults: DrawnFault[], settings: RandomSettings, scene: Scene, dice: Dice): DrawnFault[] {
  const { services } = scene;
  if (services === undefined) return faults;
  const window: Window = [Math.ceil(settings.fromNs / NS_PER_MS), Math.floor(settings.untilNs / NS_PER_MS)];
  const kinds = settings.isUsual ? usualKinds : settings.kinds;
  const added = [
    ...clientLinkFaults(window, kinds, scene, dice),
    ...(settings.moments ? faultPointFaults(window, kinds, scene, dice) : []),
  ];
  const named = added.map((fault) => (settings.name === undefined ? fault : { name: settings.name, ...fault }));
  return [
    ...faults.filter((fault) => !stopsClock(fault)).flatMap((one) => withoutOmitted(one, services, dice)),
    ...named,
  ];
}
