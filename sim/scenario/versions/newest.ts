/**
 * Rewrites a generated scenario in the form that users write today, before it is saved or printed. A hunt's generator
 * chooses every time and check itself, so it works in version 1 with `guarantees: off`. The saved file has the newest
 * version, states what that version would choose differently, and names each guarantee that it leaves out.
 */
import { isRecord } from "../../data/is-record.ts";
import type { FaultConfig, Selector } from "../../world/config.ts";
import { turnsOffGuarantees } from "../protocol/added-guarantees.ts";
import { nameOf } from "../contract/guarantees.ts";
import { InputError } from "../reading/diagnostics.ts";
import { ScenarioDocument } from "../reading/document.ts";
import type { Override } from "../reading/overrides.ts";
import type { Scenario } from "../scenario.ts";
import { formatDuration } from "../values/quantities.ts";
import { NEWEST_VERSION } from "./defaults.ts";
import { partsOf, withSettings } from "./explicit.ts";

type Parse = (text: string) => Scenario;

/** `found` is the scenario before shrinking. The consistency levels that it checked stay on. */
export function inNewestForm(text: string, parse: Parse, found?: Scenario): string {
  return withNamedGuarantees(inNewestVersion(text, parse), parse, found);
}

/** Undefined if the text is invalid. */
function tryParse(text: string, parse: Parse): Scenario | undefined {
  try {
    return parse(text);
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}

/** Whether both have the same cluster, workload and faults. It does not matter when no clients start. */
function isSameRun(scenario: Scenario | undefined, other: Scenario | undefined): boolean {
  const runOf = ({ world }: Scenario): string =>
    JSON.stringify(world.workload.clients === 0 ? { ...world, workload: undefined } : world);
  return scenario !== undefined && other !== undefined && runOf(scenario) === runOf(other);
}

const RANDOM_SELECTORS = ["random", "minority", "majority", "follower"];

/** Whether a fault may sample its targets or its times. Only a skew and a partition ever get a further setting. */
function isSampled({ kind, params, start, lasts = [0, 0] }: FaultConfig): boolean {
  if (kind !== "skew" && kind !== "partition") return true;

  const selectors: Selector[] = kind === "skew" ? [params.value.nodes] : params.value;
  // A part, such as `leader(shard)`, may have several instances.
  const isRandom = (selector: Selector): boolean => RANDOM_SELECTORS.includes(selector.type) || "part" in selector;
  const isRange = ([earliest, latest]: readonly [number, number]): boolean => earliest !== latest;

  const hasFixedTimes = start.type === "at" && !isRange(start.at) && !isRange(lasts);
  return !hasFixedTimes || selectors.flatMap(partsOf).some(isRandom);
}

/** A fault's random stream is named for its text. With `reset: false`, a skew of a `random` node may choose another. */
function keepsSamples({ world: { faults } }: Scenario, converted: Scenario): boolean {
  return faults.every((fault, at) => fault.text === converted.world.faults[at]?.text || !isSampled(fault));
}

/** Adds the fewest settings that keep the run. The text stays as it is if none do, as with an isolated zone. */
function inNewestVersion(text: string, parse: Parse): string {
  const { version, duration, faults = [] } = new ScenarioDocument(text, "-").yaml.toJS();
  const older = version === 1 ? tryParse(text, parse) : undefined;
  if (older === undefined) return text;

  const needed: Override[] = [];
  const partitions: Override[] = [];
  if (duration === undefined) needed.push({ path: "duration", value: formatDuration(older.world.duration) });
  for (const [at, fault] of faults.entries()) {
    const leavesClockWrong = isRecord(fault.skew) && "for" in fault && !("reset" in fault.skew);
    if (leavesClockWrong) needed.push({ path: `faults.${at}.skew.reset`, value: "false" });
    if (Array.isArray(fault.partition)) partitions.push({ path: `faults.${at}.others`, value: "isolated" });
  }
  const start = { path: "workload.from", value: formatDuration(older.world.workload.from) };

  for (const optional of [[], [start], partitions, [start, ...partitions]]) {
    const explicit = withSettings(text, [...needed, ...optional]);
    const newest = withSettings(explicit, [{ path: "version", value: String(NEWEST_VERSION) }]);
    const converted = tryParse(newest, parse);
    if (isSameRun(converted, tryParse(explicit, parse)) && keepsSamples(older, converted!)) return newest;
  }
  return text;
}

/**
 * Replaces `guarantees: off` by `NAME: off` for each guarantee that the file does not check. A correct protocol need not
 * meet those here: shrinking keeps no time for a recovery, and a hunt's faults may exceed what a guarantee assumes.
 */
export function withNamedGuarantees(text: string, parse: Parse, found?: Scenario): string {
  const { yaml } = new ScenarioDocument(text, "-");
  if (!turnsOffGuarantees(yaml.toJS()) || !yaml.has("expect")) return text;

  yaml.delete("guarantees");
  const { promised = [], checksWork, protocol } = tryParse(String(yaml), parse) ?? {};
  const levels = found?.expect.flatMap((check) => (check.type === "consistency" ? check.level : [])) ?? [];
  const leftOut = promised.map(({ expectation }) => nameOf(expectation)).filter((name) => !levels.includes(name));
  // The built-in check of accepted work goes with `progress`.
  if (checksWork && (protocol?.work ?? protocol?.unfinished) && !yaml.hasIn(["expect", "progress"])) {
    leftOut.push("progress");
  }
  for (const name of leftOut) yaml.setIn(["expect", name], "off");

  const named = yaml.toString({ lineWidth: 0 });
  return isSameRun(tryParse(named, parse), tryParse(text, parse)) ? named : text;
}
