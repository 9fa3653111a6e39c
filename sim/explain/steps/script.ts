/** The steps for a scenario that scripts an interleaving with many named faults, such as a figure from a paper. */
import type { Moment } from "../list/moment.ts";
import type { FaultOccurrence } from "./survey.ts";

const LEAST_FAULTS = 6;
const MOST_PHASES = 10;

const nameOf = ({ start }: FaultOccurrence): string | undefined => Object(start.data).name;

/** The faults, grouped by start time. Undefined unless most of them have a distinct name. */
export function phasesOf(faults: readonly FaultOccurrence[]): FaultOccurrence[][] | undefined {
  const names = new Set(faults.flatMap((fault) => nameOf(fault) ?? []));
  if (faults.length < LEAST_FAULTS || 2 * names.size <= faults.length) return undefined;
  const times = [...new Set(faults.map(({ start }) => start.time))];
  if (times.length > MOST_PHASES) return undefined;
  return times.map((time) => faults.filter(({ start }) => start.time === time));
}

/** One step for each phase. Faults that start together go by their names alone. */
export function phaseMoments(
  phases: readonly (readonly FaultOccurrence[])[],
  describe: (fault: FaultOccurrence) => string,
): Moment[] {
  return phases.map((faults) => {
    const texts = faults.map((fault) => (faults.length > 1 ? nameOf(fault) : undefined) ?? describe(fault));
    const { id, time } = faults[0]!.start;
    const text = withOneLabel([...new Set(texts)]).join("; ");
    return { event: id, timeNs: time, kind: "fault", text };
  });
}

/** Names that all start with `(b)` or `2.` need it only once. */
function withOneLabel(names: readonly string[]): readonly string[] {
  const [label] = /^\(?\w{1,2}[.)] /.exec(names[0]!) ?? [];
  if (label === undefined || !names.every((name) => name.startsWith(label))) return names;
  return names.map((name, at) => (at === 0 ? name : name.slice(label.length)));
}
