/** The passes that make times short and round. */
import { mapValues } from "../../data/records.ts";
import { ms, seconds } from "../../kernel/time.ts";
import { faultsOf, pinsOf, scriptOf, startOf, timeOf, timeText, without } from "./data.ts";
import { withFaultAt, withFaults, withPins, withScript, type Fields, type ScenarioData } from "./data.ts";
import type { Pass } from "./pass.ts";

/** A scenario with more times than this is not edited one time after another. */
export const MAX_EDITED = 60;

/** The lengths to try for a pause in which nothing starts or ends. */
const SHORT_PAUSES_NS = [0, ms(10), ms(100), ms(500), seconds(1)];

/** Shortens each pause, so that everything after it comes earlier. */
export const shorterPauses: Pass = async ({ search, seeds }) => {
  if (momentsOf(search.data).length > MAX_EDITED) return;

  for (let position = 0; position < momentsOf(search.data).length; position += 1) {
    const moments = momentsOf(search.data);
    const fromNs = moments[position - 1] ?? 0;
    const pauseNs = (moments[position] as number) - fromNs;

    for (const shortNs of SHORT_PAUSES_NS) {
      const savedNs = pauseNs - shortNs;
      if (shortNs > 0.7 * pauseNs || savedNs < ms(1)) break;
      if (await search.accepts(withoutPeriod(search.data, fromNs, savedNs), Math.min(seeds, 1))) break;
    }
  }
};

export const withoutPeriod = (data: ScenarioData, fromNs: number, lengthNs: number): ScenarioData =>
  moved(data, (timeNs) => (timeNs <= fromNs ? timeNs : Math.max(fromNs, timeNs - lengthNs)));

/** Most heartbeats divide this, so that what follows a shorter pause meets them in the same phase. */
const BEAT_NS = ms(500);
const MAX_IDLE_CUTS = 4;

/** Cuts the middle out of the longest pauses, with its pins, so that later attempts simulate fewer idle heartbeats. */
export const lessIdleTime: Pass = async ({ search }) => {
  const moments = [0, ...momentsOf(search.data)];
  const cuts = moments.map((startNs, position) => {
    const beats = Math.floor(((moments[position + 1] ?? startNs) - startNs) / BEAT_NS);
    return { fromNs: startNs + BEAT_NS, lengthNs: (beats - 2) * BEAT_NS };
  });
  const longest = cuts
    .filter(({ lengthNs }) => lengthNs > 0)
    .sort((a, b) => b.lengthNs - a.lengthNs)
    .slice(0, MAX_IDLE_CUTS);

  // The latest first, so that the earlier ones stay where they are.
  for (const { fromNs, lengthNs } of longest.sort((a, b) => b.fromNs - a.fromNs)) {
    const pins = pinsOf(search.data).filter((pin) => startOf(pin) < fromNs || startOf(pin) >= fromNs + lengthNs);
    await search.accepts(withoutPeriod(withPins(search.data, pins), fromNs, lengthNs));
  }
};

/** A cluster starts with an election, so one fault at that time may do what took several later. */
export const oneEarlyFault: Pass = async ({ search, seeds }) => {
  const { data } = search;
  const faults = faultsOf(data);
  if (faults.length < 2 || faults.length > 4) return;

  const candidates = faults.map((fault) =>
    moved(withFaults(data, [fault]), (timeNs) => Math.max(0, timeNs - startOf(fault) + ms(10))),
  );
  await search.acceptsOne(candidates, seeds);
};

/** The distinct times at which a fault or an operation starts, or a fault ends, in order. */
export function momentsOf(data: ScenarioData): number[] {
  const ofFaults = faultsOf(data).flatMap((fault) => {
    const startNs = timeOf(fault["at"]);
    return startNs === undefined ? [] : [startNs, startNs + (timeOf(fault["for"]) ?? 0)];
  });
  const ofOperations = (scriptOf(data) ?? []).map(startOf);
  return [...new Set([...ofFaults, ...ofOperations])].sort((a, b) => a - b);
}

/** The scenario with every time replaced. `move` must keep their order. */
function moved(data: ScenarioData, move: (timeNs: number) => number): ScenarioData {
  const movedText = (time: unknown): string => timeText(move(timeOf(time) ?? 0));
  const movedLength = (item: Fields): number => move(startOf(item) + (timeOf(item["for"]) ?? 0)) - move(startOf(item));

  const faults = faultsOf(data).map((fault) => {
    if (timeOf(fault["at"]) === undefined) return fault;
    const length = timeOf(fault["for"]) !== undefined && { for: timeText(Math.max(ms(1), movedLength(fault))) };
    return { ...fault, at: movedText(fault["at"]), ...length };
  });
  const pins = pinsOf(data).map((pin) => ({ ...pin, at: movedText(pin["at"]), for: timeText(movedLength(pin)) }));
  const changed = withPins(withFaults({ ...data, duration: movedText(data["duration"]) }, faults), pins);

  const script = scriptOf(data)?.map((operation) => ({ ...operation, at: movedText(operation["at"]) }));
  if (script === undefined) return changed;

  const bounds = ["from", "until"]
    .filter((key) => timeOf(data.workload?.[key]) !== undefined)
    .map((key) => [key, movedText(data.workload?.[key])]);
  return { ...changed, workload: { ...data.workload, ...Object.fromEntries(bounds), script } };
}

/** Removes each `for`, which a generated command does not need, or else halves it while the failure remains. */
export const shorterFaults: Pass = async ({ search }) => {
  for (let position = 0; position < faultsOf(search.data).length; position += 1) {
    const endless = without(faultsOf(search.data)[position] as Fields, "for");
    await search.accepts(withFaultAt(search.data, position, endless));

    let isShorter = true;
    while (isShorter) {
      const fault = faultsOf(search.data)[position] as Fields;
      const halfNs = ms(Math.floor((timeOf(fault["for"]) ?? 0) / ms(2)));
      if (halfNs < ms(10)) break;
      isShorter = await search.accepts(withFaultAt(search.data, position, { ...fault, for: timeText(halfNs) }));
    }
  }
};

/** Rounds all times at once, and then each by itself, to the coarsest unit with which the failure remains. */
export const rounderTimes: Pass = async ({ search }) => {
  for (const unitNs of [ms(100), ms(10), ms(1)]) {
    if (await search.accepts(rounded(search.data, unitNs))) break;
  }

  const count = timesOf(search.data).length;
  if (count > MAX_EDITED) return;
  for (let position = 0; position < count; position += 1) {
    for (const unitNs of unitsFor(timesOf(search.data)[position] as number)) {
      const isRound = (timesOf(search.data)[position] as number) % unitNs === 0;
      if (isRound || (await search.accepts(rounded(search.data, unitNs, position)))) break;
    }
  }
};

/** The coarsest first. A unit above a second suits only a time that is longer than it. */
function unitsFor(timeNs: number): number[] {
  const largeUnitsNs = [seconds(3_600), seconds(60)].filter((unitNs) => unitNs <= timeNs);
  return [...largeUnitsNs, seconds(1), ms(100), ms(10), ms(1)];
}

/** Every `at` and `for` of the faults and operations, in a fixed order. */
function timesOf(data: ScenarioData): number[] {
  const timesNs: number[] = [];
  mapTimes(data, (timeNs) => {
    timesNs.push(timeNs);
    return timeNs;
  });
  return timesNs;
}

/** With `onlyPosition`, rounds only that one of `timesOf`. A length never becomes zero. */
function rounded(data: ScenarioData, unitNs: number, onlyPosition?: number): ScenarioData {
  let position = -1;
  return mapTimes(data, (timeNs, isLength) => {
    position += 1;
    if (onlyPosition !== undefined && position !== onlyPosition) return timeNs;
    return Math.max(isLength ? unitNs : 0, Math.round(timeNs / unitNs) * unitNs);
  });
}

function mapTimes(data: ScenarioData, change: (timeNs: number, isLength: boolean) => number): ScenarioData {
  const changed = (item: Fields): Fields =>
    mapValues(item, (value, key) => {
      const timeNs = key === "at" || key === "for" ? timeOf(value) : undefined;
      return timeNs === undefined ? value : timeText(change(timeNs, key === "for"));
    });

  const withChangedFaults = withFaults(data, faultsOf(data).map(changed));
  const script = scriptOf(data);
  return script === undefined ? withChangedFaults : withScript(withChangedFaults, script.map(changed));
}

/** Sorts the faults and the operations by time. Those without one come last. */
export const inOrder: Pass = async ({ search }) => {
  const sortKeyOf = ({ at }: Fields): number => timeOf(at) ?? Infinity;
  const byTime = (items: readonly Fields[]): Fields[] => items.toSorted((a, b) => sortKeyOf(a) - sortKeyOf(b));

  const sorted = withFaults(search.data, byTime(faultsOf(search.data)));
  const script = scriptOf(search.data);
  await search.accepts(script === undefined ? sorted : withScript(sorted, byTime(script)));
};
