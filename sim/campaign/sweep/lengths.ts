/** Gives the cells of a sweep one start and one length, because a share such as availability depends on both. */
import { invalidCells } from "../../scenario/experiment/invalid-cells.ts";
import { InputError } from "../../scenario/reading/diagnostics.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { formatDuration } from "../../scenario/values/quantities.ts";
import { readData } from "../shrink/data.ts";
import type { SweepCell } from "./matrix.ts";

export type ReadCell = (cell: Pick<SweepCell, "overrides">) => Scenario;

/** Which of its times a cell leaves to the defaults. */
export function defaultTimesOf({ random, written, source }: Scenario): Record<"duration" | "from" | "until", boolean> {
  const { duration, workload } = readData(random?.undrawn ?? written ?? source);
  return {
    duration: duration === undefined,
    from: workload?.["from"] === undefined,
    until: workload?.["until"] === undefined,
  };
}

/** A fault that lasts from the start to the end cannot be missed, so it does not count. */
function firstFaultNs({ world, random }: Scenario): number {
  const starts = world.faults.map(({ start, lasts }, at) => {
    if (random?.isGenerated[at] === true) return Infinity;
    if (start.type !== "at") return start.between?.[0] || Infinity;
    return start.at[1] === 0 && lasts === undefined ? Infinity : start.at[0];
  });
  return Math.min(...starts);
}

/** A script and a schedule have their own times, and a test waits for its services. */
function hasDefaultStart(cell: Scenario): boolean {
  const { clients, script } = cell.world.workload;
  const written = readData(cell.source);
  const hasOwnTimes = (script ?? written["schedule"] ?? written["test"]) !== undefined;
  return clients > 0 && !hasOwnTimes && defaultTimesOf(cell).from;
}

/** The latest start that any cell needs, unless the clients of another would then miss a fault or its whole run. */
function commonStartNs(cells: readonly Scenario[]): number {
  const limits = cells.map((cell) => Math.min(firstFaultNs(cell), latestStartNs(cell)));
  const limitNs = Math.min(...limits);
  return Math.max(0, ...cells.map(({ world }) => world.workload.from).filter((fromNs) => fromNs < limitNs));
}

function latestStartNs(cell: Scenario): number {
  const { duration, until } = defaultTimesOf(cell);
  return duration && until ? Infinity : cell.world.workload.until - (cell.warmupNs ?? 0);
}

/** For each cell, the settings that give it the common start and the longest duration. A time that it states stays. */
function equalLengths(cells: readonly Scenario[]): Override[][] {
  if (cells[0]?.defaults?.hasEqualCells !== true) return cells.map(() => []);
  const waiting = new Set(cells.filter(hasDefaultStart));
  const fromNs = commonStartNs([...waiting]);
  const startOf = (cell: Scenario): number => (waiting.has(cell) ? fromNs : cell.world.workload.from);

  // Without faults, a later start must not shorten the workload.
  const timed = new Set(cells.filter((cell) => defaultTimesOf(cell).duration));
  const needed = (cell: Scenario): number =>
    cell.world.duration + (firstFaultNs(cell) < Infinity ? 0 : startOf(cell) - cell.world.workload.from);
  const durationNs = Math.max(0, ...[...timed].map(needed));

  return cells.map((cell) => {
    const { duration, workload } = cell.world;
    const keepsDuration = !timed.has(cell) || duration === durationNs;
    return [
      ...(keepsDuration ? [] : [{ path: "duration", value: formatDuration(durationNs) }]),
      ...(startOf(cell) === workload.from ? [] : [{ path: "workload.from", value: formatDuration(fromNs) }]),
    ];
  });
}

/** Throws the first invalid cell's errors, with a list of all such cells. */
function readAll(cells: readonly SweepCell[], read: ReadCell, file: string): Scenario[] {
  const scenarios: Scenario[] = [];
  const checked = cells.map((cell) => {
    try {
      scenarios.push(read(cell));
      return { settings: cell.settings, errors: [] };
    } catch (error) {
      if (error instanceof InputError) return { settings: cell.settings, errors: error.diagnostics };
      throw error;
    }
  });
  const first = checked.find(({ errors }) => errors.length > 0)?.errors;
  if (first === undefined) return scenarios;
  throw new InputError([...first, ...invalidCells(file, checked)]);
}

/** The cells with those settings, and their scenarios. */
export function withEqualLengths(
  cells: readonly SweepCell[],
  read: ReadCell,
  file: string,
): { readonly equal: SweepCell[]; readonly scenarios: Scenario[] } {
  const written = readAll(cells, read, file);
  const equal = equalLengths(written).map((lengths, at): SweepCell => {
    const cell = cells[at]!;
    return lengths.length === 0 ? cell : { ...cell, overrides: [...cell.overrides, ...lengths], lengths };
  });
  return { equal, scenarios: equal.map((cell, at) => (cell.lengths === undefined ? written[at]! : read(cell))) };
}

/** For a search for a design, which reports its impossible cells itself: one duration for all that state none. */
export function commonLength(first: Scenario, cells: readonly SweepCell[], read: ReadCell): Override[] {
  if (first.defaults?.hasEqualCells !== true || !defaultTimesOf(first).duration) return [];
  const durations = cells.flatMap(({ overrides }) => {
    try {
      return read({ overrides }).world.duration;
    } catch (error) {
      if (error instanceof InputError) return [];
      throw error;
    }
  });
  return new Set(durations).size > 1 ? [{ path: "duration", value: formatDuration(Math.max(...durations)) }] : [];
}
