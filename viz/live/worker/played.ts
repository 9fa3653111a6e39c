/**
 * The lines ("steps") that a scenario contributes to the live page's list of what happened: its faults, its scripted
 * operations, and the takeover, at which it stops and the user takes control. A side is one of the compared clusters.
 * A fault that every side has at the same time is listed once, and any other with its side.
 */
import type { Step } from "../wire.ts";
import { callText, keyText } from "./action-text.ts";
import type { Side } from "./side.ts";

const MOST_STEPS = 40;

export function playedSteps(sides: readonly Side[]): Step[] {
  const playing = sides.filter(({ cluster }) => cluster.prepared.takeoverNs !== undefined);
  if (playing.length === 0) return [];

  const faults = sides.map((side) => (playing.includes(side) ? faultSteps(side) : []));
  const isShared = ({ at, text }: Step) =>
    faults.every((steps) => steps.some((step) => step.at === at && step.text === text));
  const perSide = faults.flatMap((steps, side) =>
    steps.filter((step) => !isShared(step)).map((step) => ({ ...step, side })),
  );

  const { playback, world } = playing[0]!.cluster;
  const takeover: Step = { at: playback.takeoverNs, kind: "action", text: "You take over: click a node" };
  return [
    ...faults[0]!.filter(isShared),
    ...perSide,
    ...callSteps(playing[0]!, sides),
    ...(world.now < takeover.at ? [] : [takeover]),
  ];
}

/** The scenario's latest faults and restarts. The user's own faults are left out, because they have their steps. */
function faultSteps({ cluster }: Side): Step[] {
  const faults = cluster.list.soFar().filter(({ kind, effect }) => kind === "fault" || effect === "restart");
  return faults
    .filter(({ timeNs }) => !cluster.injectedAt.has(timeNs))
    .slice(-MOST_STEPS)
    .map(({ timeNs: at, text }) => ({ at, kind: "action", text }));
}

/** The latest operations of one side's script, each with its outcome on every side. */
function callSteps({ cluster: { scripted, world, prepared } }: Side, sides: readonly Side[]): Step[] {
  return [...scripted.entries()].slice(-MOST_STEPS).flatMap(([position, { invocation }]): Step[] => {
    const { time: at, node, operation, name: f } = invocation;
    // A client's `scripted` maps each step of the script to the operation that it started.
    const [step] = [...world.clientAt(node).scripted].find(([, id]) => id === operation) ?? [];
    if (step === undefined) return [];

    // Another side's operation is the same one if it has the same position in the script, and the same time.
    const outcomes = sides.map((side) => {
      const call = side.cluster.scripted[position];
      return side.outcomeOf(call?.invocation.time === at ? call : undefined);
    });

    const where = step.to === undefined ? `by ${world.nameOf(node)}` : `at ${world.nameOf(step.to)}`;
    const key = keyText(f, step.key, prepared.scenario.model);
    return [{ at, kind: "action", text: `${callText({ ...step, f, key })} ${where}`, outcomes }];
  });
}
