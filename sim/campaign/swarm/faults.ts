/** The faults of a generated run: one or two patterns, and some of the protocol's commands and membership changes. */
import { Stream } from "../../kernel/stream.ts";
import { ms } from "../../kernel/time.ts";
import type { AnyProtocol, Shape } from "../../protocol.ts";
import { hasHandler, insideOf, recoveryOf, saysRecovery } from "../../protocol/parts.ts";
import { isProgram } from "../../runtime/program.ts";
import type { Dice } from "../../scenario/random/dice.ts";
import { commandsOf, nodesByPart } from "../../scenario/random/item.ts";
import { drawable, drawableFor, drawableIn } from "../../scenario/random/kinds.ts";
import { copedWith, Members } from "../../scenario/random/members.ts";
import { drawSchedule } from "../../scenario/random/schedule.ts";
import type { Scene } from "../../scenario/random/victims.ts";
import { FAILURE_NS } from "../../world/disk/disk.ts";
import type { FaultWindow, RunContext } from "./context.ts";
import { clientCount, isFields, millisecondsOf, omit, scaleTimes, time, type Fields, type SwarmData } from "./data.ts";
import { callDeclared } from "./declared.ts";
import { featuresOfFault } from "./features.ts";
import { DEFAULT_TIMESCALE_MS } from "./options.ts";
import * as patterns from "./patterns.ts";
import type { Pattern, Stage } from "./patterns.ts";
import { backlogOnFullDisk, badNetwork, cascades, interruptions } from "./reactions.ts";

/** The schedule that a scenario's `random` fault generates, with its own patterns for elections. */
function randomSchedule({ scene, kinds, from, until, dice }: Stage): Fields[] {
  if (kinds.length === 0) return [];
  const root = dice.whole(0, 2 ** 31 - 1);
  const stream = (name: string): Stream => new Stream(`${root}/${name}`);
  const settings = {
    kinds,
    intensity: 1,
    phases: true,
    heal: "all",
    moments: true,
    gambits: true,
    isUsual: true,
  } as const;
  const streams = {
    all: stream("all"),
    moments: stream("moments"),
    gambits: stream("gambits"),
    frail: stream("frail"),
  };
  return drawSchedule({ ...settings, fromNs: ms(from), untilNs: ms(until) }, scene, streams);
}

const WEIGHTED_PATTERNS: readonly { readonly item: Pattern; readonly weight: number }[] = [
  { item: randomSchedule, weight: 6 },
  { item: patterns.scattered, weight: 2 },
  { item: patterns.powerLoss, weight: 3 },
  { item: patterns.heldMessages, weight: 3 },
  { item: patterns.crashLoop, weight: 2 },
  { item: patterns.longOutage, weight: 2 },
  { item: patterns.failovers, weight: 2 },
  { item: patterns.clientFaults, weight: 2 },
  { item: interruptions, weight: 3 },
  { item: cascades, weight: 2 },
  { item: badNetwork, weight: 2 },
];

/** Client programs are part of the protocol, so they fail more often than plain clients. */
const FOR_PROGRAMS = { item: patterns.clientFaults, weight: 5 };

/** The share of the commands, actions and membership changes that a run uses. Many runs use none. */
const ACTION_SHARES = [0, 0, 0.3, 0.5, 0.8];
const NAMED_ACTION_SHARE = 0.8;
const BACKLOG_SHARE = 0.5;
const SHORTEST_WINDOW = 50;
const MAX_PATTERN_ATTEMPTS = 8;

/** `data`: the scenario so far. Every fault has ended by the end of the window. */
export function generateFaults(context: RunContext, data: SwarmData, window: FaultWindow, dice: Dice): Fields[] {
  const { protocol, swarm, kinds, allows, maxFaults = Infinity } = context;
  const factor = context.timescaleMs / DEFAULT_TIMESCALE_MS;
  const share = dice.pick(ACTION_SHARES);
  const actions =
    kinds?.filter((kind) => !(kind in drawable) && dice.chance(NAMED_ACTION_SHARE)) ??
    actionsOf(protocol, swarm.actions).filter((name) => dice.chance(share) && allows(name));
  const span = { from: Math.ceil(window.fromMs / factor), until: Math.floor(window.untilMs / factor) - 1, dice };
  const stage = stageOf(context, data, span, actions);
  if (stage.until - stage.from < SHORTEST_WINDOW) return [];
  const faults = scaleTimes(patternItems(context, stage), factor);
  const sequences = actionItems(context, stage, actions, window);
  // An action may be harmless only as a whole, so it is never truncated.
  const kept = sequences.length <= maxFaults ? sequences : [];
  const backlog = scaleTimes(backlogItems(protocol, data, stage), factor);
  return withHeal([...faults, ...backlog], maxFaults - kept.length, window).concat(kept);
}

/** Only if a sync can complete between a failed write and its error, and the protocol has a handler for either. */
function backlogItems(protocol: AnyProtocol, { disk }: SwarmData, stage: Stage): Fields[] {
  if (!hasHandler(protocol, "onSynced") && !hasHandler(protocol, "onDiskError")) return [];
  const syncMs = isFields(disk) ? millisecondsOf(disk["sync"]) : undefined;
  const isFast = syncMs !== undefined && ms(syncMs) < FAILURE_NS;
  const isAllowed = stage.kinds.includes("pause") && stage.kinds.includes("diskFull");
  return isFast && isAllowed && stage.dice.chance(BACKLOG_SHARE) ? backlogOnFullDisk(stage) : [];
}

/** A crash that waits for a sync or a handler could strike after the window, unless a `heal` ends it. */
function withHeal(items: readonly Fields[], max: number, { untilMs }: FaultWindow): Fields[] {
  const waits = (item: Fields): boolean => "amid" in item;
  if (items.length >= max) return items.slice(0, max).map((item) => omit(item, ["amid"]));
  return items.some(waits) ? [...items, { at: time(untilMs), heal: "crash" }] : [...items];
}

function patternItems({ kinds, allows }: RunContext, stage: Stage): Fields[] {
  const isAllowed = (item: Fields): boolean =>
    isPossible(item, stage.scene) &&
    featuresOfFault(item).every((feature) =>
      kinds === undefined ? allows(feature) : kinds.includes(feature) || !(feature in drawable),
    );
  const weighted = stage.scene.programs?.length ? [...WEIGHTED_PATTERNS, FOR_PROGRAMS] : WEIGHTED_PATTERNS;
  const chosen = new Set<Pattern>();
  const items: Fields[] = [];
  const count = stage.dice.pick([1, 1, 1, 2, 2, 3]);
  for (let attempt = 0; attempt < MAX_PATTERN_ATTEMPTS && (attempt < count || items.length === 0); attempt += 1) {
    const pattern = stage.dice.weigh(weighted);
    if (!chosen.has(pattern)) items.push(...pattern(stage).filter(isAllowed));
    chosen.add(pattern);
  }
  return items;
}

function actionItems(context: RunContext, stage: Stage, actions: readonly string[], window: FaultWindow): Fields[] {
  const { swarm, options, nodes, stated, timescaleMs } = context;
  const { scene, dice } = stage;
  const generated = actions
    .filter((name) => swarm.actions?.[name] === undefined && drawableIn(scene, name)?.lacks?.(scene) === undefined)
    .filter((name) => drawableFor(scene).includes(name))
    .flatMap((name) => (name === "upgrade" ? patterns.rollingUpgrade : patterns.repeated(name))(stage));
  const declared = actions.flatMap(
    (name) =>
      callDeclared(`actions.${name}`, () =>
        swarm.actions?.[name]?.({ options, nodes, faultsEndMs: window.untilMs }, dice),
      ) ?? [],
  );
  const taken = [...declared, ...(stated.faults ?? [])].flatMap((item) => [item["join"] ?? []].flat() as string[]);
  return [...scaleTimes(new Members(nodes, taken).settle(generated), timescaleMs / DEFAULT_TIMESCALE_MS), ...declared];
}

/** The commands, actions and membership changes that a hunt can generate for a protocol. */
export function actionsOf(protocol: AnyProtocol, declared: object = protocol.swarm?.actions ?? {}): string[] {
  const commands = Object.entries(commandsOf(protocol)).flatMap(([name, shape]) =>
    canSample(shape) && !needsAction(protocol, name) ? [name] : [],
  );
  return [...new Set([...commands, ...copedWith(protocol), ...Object.keys(declared)])];
}

/** Whether this is a command of a part that declares an action for it, so that random arguments may be unsafe. */
function needsAction({ parts }: AnyProtocol, command: string): boolean {
  const inside = insideOf(parts, command);
  return inside !== undefined && parts?.[inside.part]?.swarm?.actions?.[inside.name] !== undefined;
}

function canSample(shape: Shape): boolean {
  if (shape.type === "fields") return Object.values(shape.fields).every(canSample);
  if (shape.type === "either") return canSample(shape.scalar) && canSample(shape.map);
  return !["text", "map", "newcomers", "groups", "link", "drift"].includes(shape.type) || "default" in shape;
}

/** A single node has no links to other nodes. */
function isPossible(item: Fields, scene: Scene): boolean {
  const isOfClient = featuresOfFault(item).includes("clientFaults");
  return isOfClient || Object.keys(item).every((key) => drawable[key]?.lacks?.(scene) === undefined);
}

function stageOf(
  context: RunContext,
  data: SwarmData,
  own: Pick<Stage, "from" | "until" | "dice">,
  actions: readonly string[],
): Stage {
  const { protocol, profile, nodes, options, zones, allows } = context;
  const clients = Array.from({ length: clientCount(data.workload) }, (_, index) => `c${index + 1}`);
  // A node with a damaged disk stays down. Together with any other permanent loss, that could cost the majority.
  const mayLoseNode =
    actions.length === 0 &&
    context.kinds === undefined &&
    context.stated.faults === undefined &&
    protocol.roles === undefined;
  const scene: Scene = {
    nodes,
    zones,
    events: Object.keys(protocol.events ?? {}),
    hasLeader: profile.hasLeader,
    hasServiceTime: data["cpu"] !== undefined,
    hasChecksum: data.network?.["checksum"] !== false,
    haltsOnDamage: mayLoseNode && saysRecovery(protocol) && recoveryOf(protocol, options) === "halt",
    commands: commandsOf(protocol),
    parts: nodesByPart(protocol, nodes),
    programs: isProgram(protocol.client) && allows("clientFaults") ? clients : [],
    versions: Object.keys(protocol.versions ?? {}).map(Number),
  };
  const kinds = Object.entries(drawable)
    .filter(
      ([kind, { lacks, isOnlyNamed }]) =>
        lacks?.(scene) === undefined &&
        (context.kinds?.includes(kind) ?? (allows(kind) && isOnlyNamed?.(scene) !== true)),
    )
    .map(([kind]) => kind);
  const ofParts = scene.events.flatMap((event) => /^(.+)\/election\.won$/.exec(event)?.[1] ?? []);
  const targets = [...(profile.hasLeader ? ["leader"] : []), ...(context.swarm.targets ?? [])];
  const leaders = [...targets, ...targets, ...ofParts.map((part) => `leader(${part})`)];
  const events = scene.events.filter((event) => protocol.optionalEvents?.includes(event) !== true);
  return { ...own, scene, clients, leaders, events, kinds };
}
