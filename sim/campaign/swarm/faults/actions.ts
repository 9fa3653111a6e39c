/**
 * The operator's activity in a generated run. "Actions" covers three things: the protocol's commands, with random
 * arguments; membership changes, such as `join` and `leave`; and the generators that it declares in `swarm.actions`.
 * A declared generator replaces ours for the same name.
 *
 * - A `factor` is a setting that varies between runs. A value that it lists twice is twice as likely. Its `gate` is
 *   another factor that can rule a value out: with `actions: none`, no single action is used.
 * - An "outlasting" run has one outage that is longer than a long timer. A "churn" run repeats commands more often,
 *   and a focused run has many commands.
 * - A twin is a second instance of a node with the same identity, which models a Byzantine node.
 * - `scene` describes the cluster, and `dice` is the random stream. A "drawable" generates one kind of fault or
 *   command, and its `lacks` says what the cluster is missing for that, if anything.
 */
import { hasEffect } from "../../../faults/kinds.ts";
import type { AnyProtocol, Shape, SwarmRandom } from "../../../protocol.ts";
import { insideOf } from "../../../protocol/parts.ts";
import type { Dice } from "../../../scenario/random/dice.ts";
import { drawableCommand } from "../../../scenario/random/commands.ts";
import { commandsOf } from "../../../scenario/random/item.ts";
import { drawableFor, drawableIn } from "../../../scenario/random/kinds.ts";
import { copedWith, Members } from "../../../scenario/random/members.ts";
import type { FaultWindow, RunContext } from "../context.ts";
import { scaleTimes, type Fields } from "../data.ts";
import { callDeclared } from "../declared.ts";
import { factor, type Factor } from "../design.ts";
import { FOCUSED_COMMANDS, mostlyWhole } from "../focused.ts";
import { isOnlyOnRequest } from "../options.ts";
import { DEFAULT_TIMESCALE_MS } from "../timescale.ts";
import * as patterns from "./patterns.ts";
import type { Stage } from "./patterns.ts";
import { twinItems } from "./twins.ts";
import type { RunKind } from "../run-kinds.ts";
import { excludes, unlessExcluded } from "../../../scenario/contract/assumptions.ts";

/** How many of the commands, actions and membership changes a run uses. */
const ACTIONS = factor("actions", ["none", "none", "some", "some", "some"]);
/** Twins are used in three of four runs, because a Byzantine protocol exists to tolerate them. */
const MOSTLY_ON = [false, true, true, true];
const FEW_ACTIONS = 3;
const ACTIONS_AFTER_OUTAGE = factor("actions", ["none", "some", "some", "some"]);

/** For each of the protocol's actions, the factor that decides whether a run uses it. */
export function actionFactors(protocol: AnyProtocol, kind: RunKind): Factor<boolean>[] {
  const gate = {
    factor: kind === "outlasting" ? ACTIONS_AFTER_OUTAGE : ACTIONS,
    allows: (isUsed: boolean, actions: unknown) => !isUsed || actions !== "none",
  };
  const names = actionsOf(protocol);
  // Many actions in one run would get in each other's way.
  const isFrequent = kind === "outlasting" && names.length <= FEW_ACTIONS;
  const values = isFrequent ? [false, true, true] : [false, false, true];
  return names.map((name) => ({ name: `actions.${name}`, values: name === "twin" ? MOSTLY_ON : values, gate }));
}

/** In an outlasting run, actions come in the last quarter of the window for faults. */
const LATE = 0.75;
/** How often a run repeats one command. */
const MAX_COMMANDS = { usual: 3, churn: 7 };
/** In milliseconds. */
export const SHORTEST_WINDOW = 50;

/**
 * The random source for declared generators in an outlasting run. It cannot know which integers are times, so it
 * assumes that a range which reaches half of `untilMs` is one, and samples from that range's last quarter.
 */
function lateRandom(dice: Dice, untilMs: number): SwarmRandom {
  return {
    pick: (list) => dice.pick(list),
    chance: (probability) => dice.chance(probability),
    shuffle: (list) => dice.shuffle(list),
    whole: (min, max) => dice.whole(max < untilMs / 2 ? min : Math.floor(min + LATE * (max - min)), max),
  };
}

/** The items of `faults` for the actions that this run uses. */
export function actionItems(
  context: RunContext,
  stage: Stage,
  actions: readonly string[],
  window: FaultWindow,
): Fields[] {
  const { swarm, options, nodes, stated, timescaleMs } = context;
  const { scene, dice, from, until } = stage;
  const isLate = context.kind === "outlasting";
  const random = isLate ? lateRandom(dice, window.untilMs) : dice;
  const actionStage = isLate
    ? { ...stage, from: Math.min(until - SHORTEST_WINDOW, Math.floor(from + LATE * (until - from))) }
    : stage;

  // After earlier faults, the node that leaves may have the only current data. So half of them come at the very start.
  const stageFor = (name: string): Stage =>
    name === "leave" && dice.chance(0.5) ? { ...stage, from: 0, until: from + 2 * patterns.SHORTEST } : actionStage;
  const maxRepeatsOf = (name: string): number =>
    context.kind === "churn" && !hasEffect(name, "membership") ? MAX_COMMANDS.churn : MAX_COMMANDS.usual;

  const generated = actions
    .filter((name) => swarm.actions?.[name] === undefined && drawableIn(scene, name)?.lacks?.(scene) === undefined)
    .filter((name) => drawableFor(scene).includes(name))
    .flatMap((name) => {
      const pattern = name === "upgrade" ? patterns.rollingUpgrade : patterns.repeated(name, maxRepeatsOf(name));
      return pattern(stageFor(name));
    });
  if (actions.includes("twin") && swarm.actions?.["twin"] === undefined) generated.push(...twinItems(context, stage));

  const declared = actions.flatMap((name) => {
    const action = swarm.actions?.[name];
    if (!action) return [];
    const setup = { options, nodes, faultsEndMs: window.untilMs };
    return unlessExcluded(
      context,
      callDeclared(`actions.${name}`, () => action(setup, random)),
    );
  });

  // Makes the generated joins and leaves consistent with each other, and with the names that other joins use.
  const reservedNodes = [...declared, ...(stated.faults ?? [])].flatMap(
    (item) => [item["join"] ?? []].flat() as string[],
  );
  const settled = new Members(nodes, reservedNodes).settle(generated);
  return [...scaleTimes(settled, timescaleMs / DEFAULT_TIMESCALE_MS), ...declared];
}

/**
 * The commands that may come at any time, with random arguments. A command with a declared action is not among them,
 * because that action may restrict it to what is safe.
 */
export const freeCommands = (protocol: AnyProtocol): string[] =>
  actionsOf(protocol, {}).filter(
    (name) =>
      name in commandsOf(protocol) && protocol.swarm?.actions?.[name] === undefined && !excludes(protocol, name),
  );

/** The commands of a focused run, or of one cluster's walks. */
export const focusedCommands = ({ protocol, allows }: RunContext, dice: Dice): string[] =>
  dice.some(freeCommands(protocol).filter(allows), FEW_ACTIONS);

/** `count` random commands, as items of `faults` without times. */
export function sampleCommands(
  names: readonly string[],
  count: number,
  { scene, dice }: Pick<Stage, "scene" | "dice">,
): Fields[] {
  const possible = names.filter((name) => drawableCommand(name, scene.commands![name]!).lacks?.(scene) === undefined);
  return Array.from({ length: possible.length === 0 ? 0 : count }, () => {
    const name = dice.pick(possible);
    return { [name]: drawableCommand(name, mostlyWhole(scene.commands![name]!, dice)).draw(dice, scene).value };
  });
}

/** The operator gives up after so many milliseconds, at the default timescale. */
const COMMAND_PATIENCE = 1_000;

/** The many commands of a focused run, at random times. */
export function frequentCommands({ timescaleMs }: RunContext, stage: Stage, names: readonly string[]): Fields[] {
  const { dice, from, until } = stage;
  const commands = sampleCommands(names, dice.whole(...FOCUSED_COMMANDS), stage);
  const times = commands.map(() => dice.whole(from, until - 2 * patterns.SHORTEST)).sort((a, b) => a - b);
  const items = commands.flatMap((item, index) => patterns.fault(stage, times[index]!, COMMAND_PATIENCE, item));
  return scaleTimes(items, timescaleMs / DEFAULT_TIMESCALE_MS);
}

/** The commands, actions and membership changes that a hunt can generate for a protocol. */
export function actionsOf(protocol: AnyProtocol, declared: object = protocol.swarm?.actions ?? {}): string[] {
  const commands = Object.entries(commandsOf(protocol)).flatMap(([name, shape]) =>
    canSample(shape) && !isOnlyOnRequest(shape) && !needsAction(protocol, name) ? [name] : [],
  );
  return [...new Set([...commands, ...copedWith(protocol), ...Object.keys(declared)])];
}

/**
 * Whether the command belongs to a part (an embedded protocol) that declares a generator for it. Random arguments may
 * then be unsafe.
 */
function needsAction({ parts }: AnyProtocol, command: string): boolean {
  const inside = insideOf(parts, command);
  return inside !== undefined && parts?.[inside.part]?.swarm?.actions?.[inside.name] !== undefined;
}

/** Whether a random argument of this shape can be generated. */
function canSample(shape: Shape): boolean {
  if (shape.type === "fields") return Object.values(shape.fields).every(canSample);
  if (shape.type === "either") return canSample(shape.scalar) && canSample(shape.map);
  return !["text", "map", "newcomers", "groups", "link", "drift"].includes(shape.type) || "default" in shape;
}
