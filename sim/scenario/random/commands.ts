/** Generates random arguments for a protocol's commands, from the shapes that they declare. */
import type { Shape } from "../../protocol.ts";
import { insideOf } from "../../protocol/parts.ts";
import type { Dice } from "./dice.ts";
import type { DrawableKind } from "./kinds.ts";
import { victim, victims, type Scene } from "./victims.ts";

/** Wraps a command as a fault kind that a random schedule can generate. */
export const drawableCommand = (name: string, shape: Shape): DrawableKind => ({
  isOnlyNamed: () => true,
  lacks: (scene) => (runnersOf(name, scene)?.length === 0 ? "a node that runs its part" : undefined),
  draw: (dice, scene) => ({ value: drawValue(shape, dice, narrowed(scene, runnersOf(name, scene))) }),
});

/** The nodes that run the part whose command it is; undefined where it is the protocol's own. */
function runnersOf(command: string, { parts }: Scene): readonly string[] | undefined {
  const part = insideOf(parts, command)?.part;
  return part === undefined ? undefined : parts?.[part];
}

/** Restricts the scene to `runners`. If the schedule targets some of them, only those remain. */
function narrowed(scene: Scene, runners: readonly string[] | undefined): Scene {
  if (runners === undefined) return scene;
  const meant = runners.filter((node) => [scene.target ?? scene.reach?.among].flat().includes(node));
  return { ...scene, target: undefined, reach: { among: meant.length > 0 ? meant : runners, atMost: Infinity } };
}

const NS_PER_MS = 1_000_000;

/** A random value, as a scenario file would write it. A shape with no generator, such as text, gets its default. */
function drawValue(shape: Shape, dice: Dice, scene: Scene): unknown {
  switch (shape.type) {
    case "node":
      return victim(dice, scene);
    case "selector":
      return victims(dice, scene);
    case "boolean":
      return dice.chance(0.5);
    case "integer":
    case "number": {
      const least = shape.min ?? 0;
      return dice.whole(least, Math.min(shape.max ?? least + 10, Number.MAX_SAFE_INTEGER));
    }
    case "ratio":
      return dice.share(0, 100);
    case "duration":
    case "durationRange": {
      const least = Math.ceil((shape.min ?? NS_PER_MS) / NS_PER_MS);
      return dice.time(least, Math.max(least, Math.floor((shape.max ?? (least + 1_000) * NS_PER_MS) / NS_PER_MS)));
    }
    case "distribution":
      return dice.time(1, 100);
    case "choice":
      return dice.pick(shape.of);
    case "either":
      return drawValue(dice.chance(0.5) ? shape.scalar : shape.map, dice, scene);
    case "fields":
      return drawFields(shape, dice, scene);
    default:
      return "default" in shape ? shape.default : "";
  }
}

/**
 * All required fields, one from each `oneOf` group, and a random subset of the rest. Nonempty if possible.
 */
function drawFields(
  { fields, required = [], oneOf = [] }: Extract<Shape, { type: "fields" }>,
  dice: Dice,
  scene: Scene,
): object {
  const free = Object.keys(fields).filter(
    (name) => !required.includes(name) && !oneOf.some((group) => group.includes(name)),
  );
  const chosen = [...required, ...oneOf.map((group) => dice.pick(group)), ...free.filter(() => dice.chance(0.5))];
  const names = chosen.length === 0 && free.length > 0 ? [dice.pick(free)] : chosen;
  return Object.fromEntries(names.map((name) => [name, drawValue(fields[name] as Shape, dice, scene)]));
}
