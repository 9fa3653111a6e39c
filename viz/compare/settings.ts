/** The settings in which two runs differ, and a name for each run that says so. */
import { shorten } from "../../sim/text/shorten.ts";

export interface SettingDifference {
  /** As in `--set`: `options.R`. */
  readonly path: string;
  /** Undefined if the scenario does not set it. */
  readonly a: string | undefined;
  readonly b: string | undefined;
}

export type RunNames = readonly [a: string, b: string];
export const PLAIN_NAMES: RunNames = ["run a", "run b"];

const LONGEST_NAME = 40;

/** The protocols if they differ, or else all differences if they are short. */
export function runNames(differences: readonly SettingDifference[]): RunNames {
  const protocol = differences.find(({ path }) => path === "protocol");
  if (protocol !== undefined) return [protocol.a!, protocol.b!];
  const nameOf = (side: "a" | "b"): string =>
    differences.map((setting) => `${setting.path.replace(/^options\./, "")}=${setting[side] ?? "unset"}`).join(" ");
  const names = [nameOf("a"), nameOf("b")] as const;
  return names.every(({ length }) => length > 0 && length <= LONGEST_NAME) ? names : PLAIN_NAMES;
}

/** `options.R: 1 → 2`. */
export function differenceText({ path, a = "not set", b = "not set" }: SettingDifference, longest: number): string {
  return `${path}: ${shorten(a, longest)} → ${shorten(b, longest)}`;
}
