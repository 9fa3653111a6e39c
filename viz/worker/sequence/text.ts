/** The small print of a sequence diagram: changes of state, and folded messages. Only the worker imports this. */
import { increment } from "../../../sim/data/maps.ts";
import { sumBy } from "../../../sim/data/sum.ts";
import { fieldLabel } from "../../../sim/explain/names.ts";
import type { StepChange } from "../../../sim/explain/steps/index.ts";
import { withReadableTimes } from "../../../sim/explain/time-fields.ts";
import { formatValue } from "../../../sim/explain/value.ts";
import { shorten } from "../../../sim/text/shorten.ts";
import { formatCount } from "../../../sim/text/units.ts";
import type { Change, TraceHeader } from "../../../sim/trace/event.ts";
import type { Arrival } from "./events.ts";

const MOST_CHANGES = 3;
const LONGEST_VALUE = 44;
const MOST_TYPES = 3;
const FEWEST_FOLDED = 10;
/** About one line of the diagram. The list of steps has all changes. */
const LONGEST_CHANGES = 48;

/** `folded: 14 Heartbeat, 2 Accept (1 lost)`. Empty if there are only a few, and none was lost. */
export function foldText(arrivals: readonly Arrival[]): string {
  const lost = arrivals.filter(({ kind }) => kind === "drop").length;
  if (lost === 0 && arrivals.length < FEWEST_FOLDED) return "";
  const counts = new Map<string, number>();
  for (const { name } of arrivals) increment(counts, name);
  const types = [...counts].toSorted((a, b) => b[1] - a[1]);
  const others = sumBy(types.splice(MOST_TYPES), ([, count]) => count);
  if (others > 0) types.push(["other", others]);
  const list = types.map(([name, count]) => `${formatCount(count)} ${name}`).join(", ");
  return `folded: ${list}${lost === 0 ? "" : ` (${formatCount(lost)} lost)`}`;
}

/** `accepted[k1].ballot: 5 → 4`. */
export function describeStepChanges(changes: readonly StepChange[]): string {
  const texts = changes.slice(0, MOST_CHANGES - 1).map(({ path, before, after }) => {
    if (after === undefined) return `${path} removed`;
    const value = shorten(after, LONGEST_VALUE);
    return before === undefined ? `${path} = ${value}` : `${path}: ${shorten(before, LONGEST_VALUE)} → ${value}`;
  });
  const joined = texts.join("; ");
  return joined.length <= LONGEST_CHANGES ? joined : texts[0]!;
}

/** The value of `{value, version}`. A larger record is not summed up by its `value`. */
const versionedValue = (entry: unknown): unknown =>
  (Object.keys(Object(entry)).length <= 3 ? Object(entry).value : undefined) ?? entry;

/**
 * An event's first few changes of state: `role = leader, term = 2`. Roles, terms and votes come first, then plain
 * values.
 */
export function describeChange(header: TraceHeader, change: Change = {}): string {
  const parts = Object.entries(change).flatMap(([field, fieldChange]): string[] => {
    const shown = (name: string, value: unknown): string =>
      `${name} = ${formatValue(Object(withReadableTimes({ [field]: value }))[field], 24)}`;
    if (fieldChange.type === "record") {
      return Object.entries(fieldChange.set).map(([key, value]) => shown(`${field}[${key}]`, versionedValue(value)));
    }
    if (fieldChange.type === "log" || fieldChange.type === "array") {
      return [`${field} length = ${fieldChange.from + fieldChange.entries.length}`];
    }
    return fieldChange.value === undefined ? [] : [shown(fieldLabel(field, header), fieldChange.value)];
  });

  const leading = ["role", fieldLabel("term", header), "currentTerm", "voted"];
  const rank = (part: string): number => {
    if (leading.some((name) => part.startsWith(name))) return 0;
    return /[[{]/.test(part) ? 2 : 1;
  };
  return (
    parts
      // A value that is a record is too long to show.
      .filter((part) => !part.includes("{"))
      .sort((a, b) => rank(a) - rank(b))
      .slice(0, MOST_CHANGES)
      .join(", ")
  );
}
