/**
 * The values that a hunt tries for an option if the protocol lists none in `swarm.options`. They follow from the
 * option's type and default, and are written as in a scenario file.
 */
import { ms } from "../../kernel/time.ts";
import type { AnyProtocol, Shape, SwarmValues } from "../../protocol.ts";
import { recoveryOf } from "../../protocol/parts.ts";
import { formatDuration, formatRatio } from "../../scenario/values/quantities.ts";
import { DeclarationError } from "./declared.ts";
import { DEFAULT_TIMESCALE_MS, isRetention, timescaleOf } from "./timescale.ts";
import { readOptions, shapesOf, weakens } from "./written-options.ts";

type NumberShape = Extract<Shape, { type: "integer" | "number" }>;

/** Retention periods, as multiples of the protocol's timescale. */
const RETENTIONS = [0.5, 1, 2, 4];
/** A larger default is taken for a size or a limit, and a smaller one for a number of nodes or attempts. */
const MAX_COUNT = 7;
const SMALL_LIMITS = [2, 5, 20];

/** `nodes` is the size of the cluster. */
export function usualValues(protocol: AnyProtocol, name: string, nodes: number): SwarmValues {
  const declared = shapesOf(protocol)[name] as Shape;
  const shape = declared.type === "either" ? declared.scalar : declared;
  if (weakens(shape)) return [];

  switch (shape.type) {
    case "boolean":
      return shape.default === undefined ? [false, true] : [!shape.default];
    case "choice":
      if (!Array.isArray(shape.of)) throw new DeclarationError(`the choice \`${name}\` must list its values in \`of\``);
      return shape.of.filter((value) => keepsRecovery(protocol, name, value));
    case "integer":
      return isSwitchedOff(name, shape) ? smallLimits(shape) : integersAround(shape, nodes);
    case "number":
      return halfAndDouble(shape);
    case "ratio":
      return shape.default === undefined || shape.default === 0 ? [] : [formatRatio(shape.default / 2)];
    case "duration":
      return isRetention(protocol, shape) ? shorterRetentions(protocol, shape) : [];
    default:
      return [];
  }
}

/** A node that discards a damaged disk instead of halting forgets what it acknowledged. */
function keepsRecovery(protocol: AnyProtocol, name: string, value: string): boolean {
  const defaults = readOptions(protocol, {});
  return recoveryOf(protocol, { ...defaults, [name]: value }) === recoveryOf(protocol, defaults);
}

/** A limit or a period of 0, such as `snapshotEvery: 0`, switches a feature off. Any other 0 may be there for safety. */
function isSwitchedOff(name: string, shape: NumberShape): boolean {
  return !shape.default && /every|after|max|limit|size|batch|threshold|window|capacity/i.test(name);
}

const between = (min: number, max: number, values: readonly number[]): number[] =>
  values.filter((value) => value >= min && value <= max);

const smallLimits = ({ min = -Infinity, max = Infinity }: NumberShape): number[] => between(min, max, SMALL_LIMITS);

function integersAround({ default: usual, min = 1, max = Infinity }: NumberShape, nodes: number): number[] {
  if (usual === undefined || usual <= 0) return [];
  if (usual > MAX_COUNT) return between(min, max, [1, 2, 3, Math.ceil(usual / 4), 2 * usual]);

  const counts = [1, 2, 3, 4, 5].filter((count) => count <= Math.max(usual, nodes));
  return between(min, max, counts);
}

function halfAndDouble({ default: usual, min = 0, max = Infinity }: NumberShape): number[] {
  return usual === undefined ? [] : between(min, max, [usual / 2, usual * 2]);
}

function shorterRetentions(protocol: AnyProtocol, shape: Extract<Shape, { type: "duration" }>): string[] {
  const timescaleNs = ms(timescaleOf(protocol, readOptions(protocol, {})) ?? DEFAULT_TIMESCALE_MS);
  return RETENTIONS.map((multiple) => Math.max(shape.min ?? 0, Math.round(multiple * timescaleNs)))
    .filter((ns) => ns < (shape.default ?? 0))
    .map(formatDuration);
}
