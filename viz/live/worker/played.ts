/** The steps of the story that a scenario takes in place of the user. */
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
  const end: Step = { at: playback.takeoverNs, kind: "action", text: "You take over: click a node" };
  return [
    ...faults[0]!.filter(isShared),
    ...perSide,
    ...callSteps(playing[0]!, sides),
    ...(world.now < end.at ? [] : [end]),
  ];
}

/** The user's own faults have their steps already. */
function faultSteps({ cluster }: Side): Step[] {
  return cluster.list
    .soFar()
    .filter(({ kind, effect, timeNs }) => (kind === "fault" || effect === "restart") && !cluster.injectedAt.has(timeNs))
    .slice(-MOST_STEPS)
    .map(({ timeNs: at, text }) => ({ at, kind: "action", text }));
}

function callSteps({ cluster: { scripted, world, prepared } }: Side, sides: readonly Side[]): Step[] {
  return [...scripted.entries()].slice(-MOST_STEPS).flatMap(([position, { invocation }]): Step[] => {
    const { time: at, node, operation, name: f } = invocation;
    const [step] = [...world.clientAt(node).scripted].find(([, id]) => id === operation) ?? [];
    if (step === undefined) return [];
    const calls = sides.map(({ cluster }) => cluster.scripted[position]);
    const outcomes = calls.map((call, side) => sides[side]!.outcomeOf(call?.invocation.time === at ? call : undefined));
    const where = step.to === undefined ? `by ${world.nameOf(node)}` : `at ${world.nameOf(step.to)}`;
    const key = keyText(f, step.key, prepared.scenario.model);
    return [{ at, kind: "action", text: `${callText({ ...step, f, key })} ${where}`, outcomes }];
  });
}
