/** The list of faults: what every item needs beside its own parameters, and its text. */
import { isMap } from "yaml";
import type { FaultConfig } from "../../world/config.ts";
import { takesTime } from "../../world/node/cpu.ts";
import { EVERYTHING, SECTIONS } from "../../world/faults/heal.ts";
import { faults as kinds } from "../../world/faults/index.ts";
import type { FaultItem } from "../reading/collections.ts";
import type { FaultTimes, ScenarioFile } from "../file.ts";
import { closest, oneOf, suggesting } from "../reading/diagnostics.ts";
import { formatDuration, quote } from "../values/quantities.ts";
import type { Reader } from "../reading/reader.ts";
import { workloadUntil } from "../workload/workload.ts";

/** Notes faults whose times contradict themselves, or the run's end. */
export function checkFaults(file: ScenarioFile, reader: Reader): void {
  for (const [position, item] of (file.faults ?? []).entries()) {
    if (item === undefined) continue;
    const path = `faults.${position}`;
    checkCompany(item, path, reader);
    checkTimes(item.common as FaultTimes, path, file.duration, reader);
    if (item.kind === "slowCpu") checkSlowed(file, path, reader);
    if (item.params["amid"] === "sync") checkSyncing(path, reader);
    if (item.kind === "heal") checkHealed(item, path, file, reader);
  }
}

function checkSyncing(path: string, reader: Reader): void {
  const applied = reader.keyAt(`${path}.applied`);
  if (applied !== undefined) reader.report(applied, "`applied` requires `amid: effects`");
}

/** What is to end must be there. A random schedule may draw any kind. */
function checkHealed({ params: { value } }: FaultItem, path: string, { faults = [] }: ScenarioFile, reader: Reader): void {
  const others = faults.filter((item) => item !== undefined && item.kind !== "heal");
  const known = [EVERYTHING, ...others.flatMap((item) => [...(typeof item?.common["name"] === "string" ? [item.common["name"]] : []), ...(item?.kind === "random" ? Object.keys(kinds) : [item?.kind ?? ""])])];
  if (typeof value !== "string" || known.includes(value) || SECTIONS.includes(value)) return;
  const unknown = suggesting(`no fault has the name or kind ${quote(value)}`, closest(value, known));
  reader.report(reader.spotOf(`${path}.heal`), unknown, "`heal: all` ends every active fault; a name or a kind ends only the matching ones");
}

/** A factor on a service time needs one. */
function checkSlowed({ cpu }: ScenarioFile, path: string, reader: Reader): void {
  const isWrong = cpu !== undefined && cpu.perMessage === undefined;
  if (isWrong || (cpu !== undefined && takesTime(cpu))) return;
  reader.report(reader.keyAt(`${path}.slowCpu`) ?? reader.spotOf(path), "`slowCpu` would have no effect, because messages take no CPU time in this scenario", "give them a service time: `cpu: { perMessage: 1ms }`");
}

/** Keys that mean nothing without one of others. */
const needs: readonly (readonly [key: string, ...others: string[]])[] = [
  ["between", "every", "when"],
  ["nth", "when"],
  ["after", "when"],
  ["applied", "amid"],
];

function checkCompany({ kind, isCommand }: FaultItem, path: string, reader: Reader): void {
  if (kind === "random") return; // What is drawn has times of its own.
  for (const [name, ...others] of needs) {
    const key = reader.keyAt(`${path}.${name}`);
    if (key === undefined || others.some((other) => reader.keyAt(`${path}.${other}`) !== undefined)) continue;
    reader.report(key, `\`${name}\` requires ${oneOf(others.map(quote))}`);
  }
  const lasts = reader.keyAt(`${path}.for`);
  if (lasts === undefined || isCommand === true || kinds[kind]?.instant !== true) return;
  reader.report(lasts, `\`${kind}\` is instantaneous, so it takes no \`for\``);
}

function checkTimes(times: FaultTimes, path: string, duration: number | undefined, reader: Reader): void {
  if (duration === undefined) return;
  const end = formatDuration(duration);
  if (times.at !== undefined && times.at[1] >= duration) {
    reader.report(reader.spotOf(`${path}.at`), `this fault would start at ${formatDuration(times.at[1])}, but the run ends at ${end}`);
  }
  if (times.between !== undefined && times.between[1] > duration) {
    reader.report(reader.spotOf(`${path}.between`), `this window ends at ${formatDuration(times.between[1])}, but the run ends at ${end}`);
  }
  const isSeries = times.every !== undefined;
  if (times.for === undefined || (!isSeries && times.between === undefined)) return;
  const [from, until] = times.between ?? [0, duration];
  if (times.for[0] > until - from) {
    const why = `the fault would never occur, because it is longer than its ${formatDuration(until - from)} window`;
    reader.report(reader.spotOf(`${path}.for`), why);
  }
}

/** The faults in ready units. Only for a file without mistakes. */
export function faultConfigs(file: ScenarioFile, reader: Reader): FaultConfig[] {
  return (file.faults ?? []).map((item, position) => {
    const { kind, isCommand, params, common } = item as FaultItem;
    const times = common as FaultTimes;
    // A test's `check` waits for the faults, so a series ends with the workload.
    const start = startOf(times, (file.test === undefined ? file.duration : workloadUntil(file, reader)) as number);
    return { kind, ...(isCommand && { isCommand }), name: times.name, start, lasts: times.for, params, text: faultText(kind, position, reader) };
  });
}

function startOf(times: FaultTimes, duration: number): FaultConfig["start"] {
  if (times.at !== undefined) return { type: "at", at: times.at };
  if (times.every !== undefined) return { type: "every", every: times.every, between: times.between ?? [0, duration] };
  return { type: "when", event: times.when as string, nth: times.nth ?? 1, after: times.after ?? [0, 0], ...(times.between !== undefined && { between: times.between }) };
}

const commonKeys = ["at", "every", "between", "when", "nth", "after", "for"];

/** The item as one line of JSON, its keys in a fixed order and without its name, which changes nothing of what happens. */
function faultText(kind: string, position: number, reader: Reader): string {
  const node = reader.spotOf(`faults.${position}`).node;
  const item = (isMap(node) ? node.toJS(reader.document.yaml) : {}) as { readonly [key: string]: unknown };
  const beside = Object.keys(item).filter((key) => key !== "name" && key !== kind && !commonKeys.includes(key));
  const order = [...commonKeys, kind, ...beside.sort()].filter((key) => Object.hasOwn(item, key));
  return JSON.stringify(Object.fromEntries(order.map((key) => [key, item[key]])));
}
