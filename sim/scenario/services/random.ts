/**
 * Adapts a list of generated random faults to real services. `forServices` removes the targets that are exempt from
 * a fault, and adds three sorts of fault:
 *
 * - a blocked link between the clients and a node;
 * - faults at *fault points*, the places where a service's code calls `faultPoint(name)`;
 * - faults at one step of a service's request, such as a kill just after it has sent a database statement.
 *
 * The last two are event-triggered, which `settings.moments` must allow. Their target `emitter` means the instance
 * whose event triggered them. `scene` describes the cluster. If the scenario limits the targets (`scene.reach`),
 * nothing is added.
 *
 * The order of the calls to `dice` decides what a seed generates. A value that a list repeats is picked more often.
 */
import { hasEffect } from "../../faults/kinds.ts";
import { ms, NS_PER_MS } from "../../kernel/time.ts";
import type { RequestStep } from "../../runtime/process.ts";
import type { Dice } from "../random/dice.ts";
import type { DrawnFault, RandomSettings } from "../random/schedule.ts";
import type { Scene } from "../random/victims.ts";
import { formatDuration } from "../values/quantities.ts";
import type { CodeFacts, ServiceConfig } from "./config.ts";
import { serviceKinds } from "./kinds.ts";
import { DISTINCT, RECOVERY, triggerText } from "./triggers.ts";

export interface ServicesScene extends CodeFacts {
  readonly services: readonly ServiceConfig[];
  readonly clients: readonly string[];
  /** The instances that `leader` and `follower` can mean. */
  readonly cluster?: readonly string[] | undefined;
}

const probabilities = {
  /** That a schedule has a fault between the clients and a node, which otherwise are never separated. */
  clientLink: 0.35,
  /** That a schedule kills processes at fault points, if the code has any. */
  faultPoints: 0.6,
  /** That a schedule interrupts statements, and that it interrupts recoveries. */
  statements: 0.8,
  recoveries: 0.7,
};
/** A schedule has one fault at a statement for each `everyMs` of its window, up to `max`. */
const STATEMENT_FAULTS = { everyMs: 700, max: 24 };
/** How many distinct statements the services have is not known, so each schedule assumes one of these. */
const STATEMENT_COUNTS = [2, 4, 4, 8, 8, 16, 32];
/** In milliseconds: shorter than most timeouts and leases, about as long, and longer. */
const DELAYS_MS = [250, 250, 700, 1_300, 2_500];
const DOWNTIMES_MS = [20, 20, 300];

/** The ways to interrupt a request. The first two keep it from taking effect, and the others do not. */
const interruptions: readonly { readonly step: RequestStep; readonly kind: string }[] = [
  { step: "sending", kind: "kill" },
  { step: "sent", kind: "block" },
  { step: "sent", kind: "kill" },
  { step: "sent", kind: "pause" },
  { step: "received", kind: "block" },
];
const MAX_FAULT_POINTS = 3;
const MIN_LENGTH_MS = 20;

/**
 * Left out: duplicates and corruption, which TCP hides, and the partitions `bridge` and `ring`, which target
 * quorums.
 */
const usualKinds = ["kill", "stop", "crash", "pause", "partition", "isolate", "block", "slow", "flaky", "clog", "skew"];
const diskKinds = ["diskSlow", "diskStall", "diskFull"];

export function isUsualForServices(kind: string, { usesDisk }: ServicesScene): boolean {
  return usualKinds.includes(kind) || kind === "slowCpu" || (usesDisk && diskKinds.includes(kind));
}

/** Whether a `reliable` service is spared this kind of fault. */
export const sparesReliable = (fault: string): boolean =>
  hasEffect(fault, "shutdown", "diskFailure", "diskDamage", "clock", "membership", "byzantine");

/** Whether the service is exempt from this kind of fault, because it is `reliable` or its kind does not model it. */
function isExemptFrom({ kind, isReliable }: ServiceConfig, fault: string): boolean {
  return (isReliable && sparesReliable(fault)) || serviceKinds[kind]?.omits?.includes(fault) === true;
}

/** The kinds that a hunt aims at a cluster. */
export const clusterKinds = (service: ServiceConfig): string[] =>
  [...usualKinds, "bridge", "ring", "diskSlow", "diskStall"].filter((kind) => !isExemptFrom(service, kind));

/**
 * Resolves a selector such as `majority` to random node names. Any other name, such as `leader`, is returned as it
 * is.
 */
export function namesOf(selector: unknown, nodes: readonly string[], dice: Dice): readonly string[] {
  if (Array.isArray(selector)) return selector.flatMap((member) => namesOf(member, nodes, dice));
  // oxlint-disable-next-line id-denylist -- the selector's name in a scenario
  const counts = { all: nodes.length, random: 1, minority: (nodes.length - 1) >> 1, majority: (nodes.length >> 1) + 1 };
  const name = String(selector);
  return Object.hasOwn(counts, name) ? dice.some(nodes, counts[name as keyof typeof counts]) : [name];
}

/** The fault without the targets that are exempt from it. The list is empty if no target remains. */
function withoutExemptTargets(fault: DrawnFault, { services, cluster = [] }: ServicesScene, dice: Dice): DrawnFault[] {
  const kind = Object.keys(fault).find((key) => services.some((service) => isExemptFrom(service, key)));
  if (kind === undefined) return [fault];

  // A fault is `{ crash: selector }`, `{ slow: { nodes: selector, … } }`, or a link such as
  // `{ block: { from, to } }`.
  const value = fault[kind] as { readonly nodes?: unknown };
  const hasNodes = typeof value === "object" && "nodes" in value;
  const isLinkFault = typeof value === "object" && !hasNodes && !Array.isArray(value);
  if (isLinkFault) return [fault];

  const exemptTargets = services.filter((service) => isExemptFrom(service, kind)).flatMap(({ instances }) => instances);
  const clusters = services.filter(({ instances }) => instances.length > 1);
  const reliable = services.flatMap(({ isReliable, instances }) => (isReliable ? instances : []));
  const sparesCluster = cluster.some((instance) => reliable.includes(instance) && exemptTargets.includes(instance));
  const sparesEveryCluster = clusters.length > 0 && clusters.every((service) => isExemptFrom(service, kind));
  // `leader` and `follower` are resolved only during the run, and could then select an exempt instance.
  if (sparesCluster || sparesEveryCluster) exemptTargets.push("leader", "follower");

  const nodes = services.flatMap(({ instances }) => instances);
  // `random(2)` is resolved now, so that a reliable instance can be removed from it.
  const resolveRandomPair = (name: string) =>
    name === "random(2)" && reliable.length > 0 ? dice.some(nodes, 2) : name;
  const remaining = namesOf(hasNodes ? value.nodes : value, nodes, dice)
    .flatMap(resolveRandomPair)
    .filter((name) => !exemptTargets.includes(name));
  if (remaining.length === 0) return [];

  const selector = remaining.length === 1 ? remaining[0] : remaining;
  return [{ ...fault, [kind]: hasNodes ? { ...value, nodes: selector } : selector }];
}

const durationText = (count: number): string => formatDuration(ms(count));

/** At most one `block` between the clients and the nodes, in one direction. */
function clientLinkFaults([from, until]: Window, kinds: readonly string[], scene: Scene, dice: Dice): DrawnFault[] {
  const { clients } = scene.services as ServicesScene;
  if (clients.length === 0 || !kinds.includes("block") || scene.reach !== undefined) return [];
  const probability = scene.nodes.length === 1 ? 2 * probabilities.clientLink : probabilities.clientLink;
  if (!dice.chance(probability)) return [];

  const lasts = Math.min(until - from, dice.pick([200, 1_000, 3_000]));
  const node = dice.chance(0.5) ? "all" : dice.pick(scene.nodes);
  const block = dice.chance(0.7) ? { from: node, to: clients } : { from: clients, to: node };
  return [{ at: durationText(dice.whole(from, until - lasts)), for: durationText(lasts), block }];
}

/**
 * The kind and target of a fault at a fault point. It targets the instance that reaches the point, unless that could
 * kill a `reliable` service. Then it names another service with that point, and is undefined if there is none.
 */
function atFaultPoint(point: string, kind: string, { services, faultPointsOf }: ServicesScene, nth: number) {
  const emitters = services.filter((service) =>
    (serviceKinds[service.kind]?.faultPoints ?? faultPointsOf?.[service.name])?.includes(point),
  );
  const unreliable = emitters.filter(({ isReliable }) => !isReliable);
  if (kind === "pause" || unreliable.length === emitters.length) return { [kind]: "emitter" };
  return unreliable.length === 0 ? undefined : { [kind]: unreliable[nth % unreliable.length]!.name };
}

/** Up to `MAX_FAULT_POINTS` faults, each triggered when a fault point is reached for the nth time. */
function faultPointFaults([from, until]: Window, kinds: readonly string[], scene: Scene, dice: Dice): DrawnFault[] {
  const { services, faultPoints: pointsInCode } = scene.services as ServicesScene;
  const faultPoints = [
    ...new Set([...pointsInCode, ...services.flatMap(({ kind }) => serviceKinds[kind]?.faultPoints ?? [])]),
  ];
  const usable = ["kill", "kill", "crash", "pause"].filter((kind) => kinds.includes(kind));
  if (faultPoints.length === 0 || usable.length === 0 || scene.reach !== undefined) return [];
  if (!dice.chance(probabilities.faultPoints)) return [];

  return Array.from({ length: dice.whole(1, MAX_FAULT_POINTS) }, () => {
    const start = dice.chance(0.5) ? from : dice.whole(from, Math.floor((from + until) / 2));
    const lasts = Math.min(Math.floor((until - start) / 2), dice.pick([MIN_LENGTH_MS, 500, 2_500]));
    const nth = dice.whole(1, 4);
    const trigger = { when: dice.pick(faultPoints), ...(nth > 1 && { nth }) };
    const item = atFaultPoint(trigger.when, dice.pick(usable), scene.services as ServicesScene, nth);
    if (item === undefined) return [];

    const between = [durationText(start), durationText(until)] as const;
    return [{ ...trigger, between, for: durationText(lasts), ...item }];
  }).flat();
}

/**
 * Faults that interrupt a service's requests. The window is divided into evenly spaced start times. After each, a
 * fault hits the nth *distinct* statement, so that a rare statement is as likely as a frequent one. After every
 * second start, there may also be a kill during a recovery: at one of the first three writes after a restart.
 */
function requestFaults([from, until]: Window, kinds: readonly string[], scene: Scene, dice: Dice): DrawnFault[] {
  const usable = interruptions.filter(({ kind }) => kinds.includes(kind));
  const count = Math.min(STATEMENT_FAULTS.max, Math.floor((until - from) / STATEMENT_FAULTS.everyMs));
  if (usable.length === 0 || scene.reach !== undefined) return [];
  const { clients } = scene.services as ServicesScene;

  const faultAt = (start: number, type: string, nth: number, choices: typeof usable): DrawnFault => {
    const { step, kind } = dice.pick(choices);
    const lasts = Math.min(Math.floor((until - start) / 2), dice.pick(kind === "kill" ? DOWNTIMES_MS : DELAYS_MS));
    const target = kind === "block" ? { from: "emitter", to: ["all", ...clients] } : "emitter";
    const between = [durationText(start), durationText(until)] as const;
    return {
      when: triggerText({ step, type }),
      ...(nth > 1 && { nth }),
      between,
      for: durationText(lasts),
      [kind]: target,
    };
  };

  const starts = Array.from({ length: count }, (_, at) => from + Math.floor((at * (until - from)) / count));
  const statements = dice.pick(STATEMENT_COUNTS);
  const statementStarts = dice.chance(probabilities.statements) ? starts : [];
  const kills = usable.filter(({ kind }) => kind === "kill");
  const recoveryStarts = kills.length > 0 && dice.chance(probabilities.recoveries) ? starts : [];
  return [
    ...statementStarts.map((start) => faultAt(start, DISTINCT, dice.whole(1, statements), usable)),
    ...recoveryStarts.filter((_, at) => at % 2 === 0).map((start) => faultAt(start, RECOVERY, dice.whole(1, 3), kills)),
  ];
}

/** In milliseconds. */
type Window = readonly [from: number, until: number];

/** No real clock stops, and a program that waits for `Date.now()` to pass a deadline is not wrong. */
export const stopsClock = ({ skew }: DrawnFault): boolean => Object.hasOwn(Object(skew) as object, "stopped");

/** The generated faults, adapted to services. Without services they are unchanged. */
export function forServices(faults: DrawnFault[], settings: RandomSettings, scene: Scene, dice: Dice): DrawnFault[] {
  const { services } = scene;
  if (services === undefined) return faults;

  const window: Window = [Math.ceil(settings.fromNs / NS_PER_MS), Math.floor(settings.untilNs / NS_PER_MS)];
  const kinds = settings.isUsual ? usualKinds : settings.kinds;
  const added = [
    ...clientLinkFaults(window, kinds, scene, dice),
    ...(settings.moments ? faultPointFaults(window, kinds, scene, dice) : []),
  ];
  const kept = faults
    .filter((fault) => !stopsClock(fault))
    .flatMap((fault) => withoutExemptTargets(fault, services, dice));
  if (settings.moments) added.push(...requestFaults(window, kinds, scene, dice));
  return [...kept, ...added.map((fault) => (settings.name === undefined ? fault : { name: settings.name, ...fault }))];
}
