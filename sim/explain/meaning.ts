/**
 * Describes an event that a protocol emitted, in the words that the protocol declares for it. Its `timeline` has
 * functions that write a sentence. Its `events` have a "meaning" for each, such as "A node declares `member` dead.",
 * which is the fallback.
 */
import type { TraceEvent } from "../trace/event.ts";
import { phraseOfMeaning } from "./free-text.ts";
import { endpointName, fieldLabel, type Names } from "./names.ts";
import { withReadableTimes } from "./time-fields.ts";
import { countOf, formatDuration } from "../text/units.ts";
import { fieldText, formatValue } from "./value.ts";
import { describeServerEvent } from "./services/events.ts";

/** A protocol's `events`. */
export type Meanings = { readonly [event: string]: string };

/** A protocol's `timeline`. */
export interface Timeline {
  readonly [event: string]: {
    text(
      fields: any,
      wording: { source: string; count: typeof countOf; duration: typeof formatDuration; options?: any },
    ): string | undefined;
    readonly kind?: "election" | "decision" | "loss";
    readonly groupBy?: string;
    readonly detail?: boolean;
    readonly routine?: boolean;
  };
}

const MOST_FIELDS = 4;

/** The sentence of the event's `timeline` entry, if it has one. `source` is the emitting node. */
export function timelineText(timeline: Timeline, name: string, fields: unknown, source: string): string | undefined {
  if (!Object.hasOwn(timeline, name)) return undefined;
  try {
    return timeline[name]!.text(fields ?? {}, { source, count: countOf, duration: formatDuration })?.toString();
  } catch (error) {
    // Wording must not end a run, or keep an old trace from opening.
    return `${source} emits ${name}, whose \`timeline\` entry throws ${String(error)}`;
  }
}

/** Replaces each `field` in a meaning with its value in the event. Any other name only loses its backticks. */
export const withValues = (meaning: string, data: unknown): string =>
  meaning.replace(/`([^`]+)`/g, (_, field: string) => {
    const value = Object.hasOwn(Object(data), field) ? Object(withReadableTimes(data))[field] : field;
    return typeof value === "string" ? value : formatValue(value);
  });

interface Wording {
  readonly meanings: Meanings;
  readonly timeline?: Timeline | undefined;
  /** The fields that hold a duration. */
  readonly durations?: readonly unknown[];
  /** Further details, which follow the fields. */
  readonly more?: readonly string[];
}

/** `n3 declares n1 dead (round 2)` */
export function describeEmitted(
  { name, node, data }: Pick<TraceEvent, "name" | "node" | "data">,
  names: Names,
  { meanings, timeline = {}, durations = [], more = [] }: Wording,
): string {
  const emitter = endpointName(node, names);
  const declared = timelineText(timeline, name, data, emitter) ?? describeServerEvent(emitter, name, data);
  if (declared !== undefined) return declared;

  const fields = Object.entries(Object(withReadableTimes(data))).map(([field, value]) => {
    const isTime = typeof value === "number" && durations.includes(field);
    return [field, isTime ? formatDuration(value) : valueText(value)] as const;
  });

  const isEndpoint = (endpoint: string): boolean => names.nodes.includes(endpoint) || names.clients.includes(endpoint);
  const meaning = Object.hasOwn(meanings, name) ? meanings[name] : undefined;
  const { text, unused } = phraseOfMeaning(name, meaning, emitter, fields, isEndpoint);
  const details = unused.slice(0, MOST_FIELDS).map(([field, value]) => fieldText(fieldLabel(field, names), value));
  return details.length + more.length === 0 ? text : `${text} (${[...details, ...more].join(", ")})`;
}

/** A long list of consecutive numbers is a range. */
function valueText(value: unknown): string {
  const isRange = Array.isArray(value) && value.length > 2 && value.every((element, at) => element === value[0] + at);
  return isRange
    ? `${value[0]} to ${value.at(-1)}`
    : formatValue(value, typeof value === "string" ? 100 : 60).replace(/^"(.*?)"?$/, "$1");
}
