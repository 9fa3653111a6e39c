/**
 * Validates the metrics that a protocol declares. Each is derived from an event: it counts the events, adds up or
 * samples one of their fields, or measures the interval between two. Only a metric's first problem is reported.
 */
import { DECLARED_METRIC, declaredInfos, metrics } from "../../metrics/index.ts";
import { kindOf } from "../../metrics/kinds/kind.ts";
import type { EventMetric } from "../../protocol.ts";
import type { PartMistake } from "./protocol-parts.ts";

/** The end of a sentence that starts with the metric's name, and a hint. */
type Problem = readonly [problem: string, hint: string];

const KINDS: readonly unknown[] = ["count", "amount", "gauge", "interval", "sample"];
const UNITS: readonly unknown[] = ["count", "ratio", "duration", "bytes", "number"];
const EXAMPLE = 'For example: "queue.depth": { kind: "gauge", event: "measured", field: "depth", summary: "…" }';
const INTERVAL_EXAMPLE =
  'For example: { kind: "interval", start: "job.accepted", event: "job.done", key: "id", summary: "…" }';

export function wrongMetrics(declared: { readonly [name: string]: unknown } = {}): PartMistake[] {
  const mistakes: PartMistake[] = [];
  for (const [name, value] of Object.entries(declared)) {
    const metric = value as EventMetric;
    const found = wrongName(name) ?? wrongFields(metric) ?? wrongForKind(metric) ?? nameClash(name, metric);
    if (found === undefined) continue;
    const [problem, hint] = found;
    mistakes.push({ message: `the metric \`${name}\` ${problem}`, hint, about: name });
  }
  return mistakes;
}

function wrongName(name: string): Problem | undefined {
  // The pattern describes the values that are derived from a metric, such as `queue.depth.count`.
  const isValid = new RegExp(DECLARED_METRIC).test(`${name}.count`) && !name.includes("(");
  if (isValid) return undefined;
  return [
    "has an invalid name",
    "A name starts with a letter, and has only letters, digits, _ and -, with dots between its parts.",
  ];
}

function wrongFields(metric: EventMetric): Problem | undefined {
  if (typeof metric !== "object" || metric === null) return ["is not an object", EXAMPLE];

  for (const required of ["event", "summary"] as const) {
    if (typeof metric[required] !== "string") return [`needs \`${required}\`, a string`, EXAMPLE];
  }
  for (const optional of ["field", "start", "elapsed", "cancel", "key"] as const) {
    if (typeof (metric[optional] ?? "") !== "string") return [`has a \`${optional}\` that is not a string`, EXAMPLE];
  }

  const { by = [], unit = "number", kind = "count" } = metric;
  const isListOfNames = Array.isArray(by) && by.every((label) => typeof label === "string");
  if (!isListOfNames) {
    return ["has a `by` that is not a list of field names", 'For example: by: ["group", "partition"]'];
  }
  if (!UNITS.includes(unit)) return [`has the unknown unit \`${unit}\``, `The units are ${UNITS.join(", ")}.`];
  if (!KINDS.includes(kind)) return [`has the unknown kind \`${kind}\``, `The kinds are ${KINDS.join(", ")}.`];
  return undefined;
}

/** Each kind needs some fields, and cannot have others. */
function wrongForKind(metric: EventMetric): Problem | undefined {
  const kind = kindOf(metric);
  if (kind === "interval") return wrongInterval(metric);

  const hasIntervalFields = (metric.start ?? metric.cancel ?? metric.key) !== undefined;
  if (hasIntervalFields) return ["has `start`, `cancel` or `key`, but is not an interval", INTERVAL_EXAMPLE];

  const hasField = metric.field !== undefined;
  if (kind === "count" && hasField) return ["is a count, and has a `field`", 'To add up a field, use kind: "amount".'];
  if (kind !== "count" && !hasField) return [`needs a \`field\`, because its kind is ${kind}`, EXAMPLE];
  return undefined;
}

function wrongInterval({ field, start, detects, unit = "duration", event }: EventMetric): Problem | undefined {
  const hasBeginning = (field ?? start ?? detects) !== undefined;
  if (!hasBeginning) return ["is an interval, so it needs `start` or `field`", INTERVAL_EXAMPLE];
  if (start === event) return ["starts and ends with the same event", INTERVAL_EXAMPLE];
  if (unit !== "duration" && detects === undefined) {
    return ["is an interval, so its unit must be `duration`", INTERVAL_EXAMPLE];
  }
  return undefined;
}

/** This list never grows: a module's metric wins over a built-in one of any later family, such as `outages.count`. */
const RESERVED = /^(unavailable|staleness|inbox|link|election|follower|log|brokered|faults|cost|alerts)\./;

function nameClash(name: string, metric: EventMetric): Problem | undefined {
  const derivedNames = Object.keys(declaredInfos({ [name]: metric }));
  const taken = derivedNames.find(isReserved);
  if (taken === undefined) return undefined;
  return [`would define ${taken}, a name that built-in metrics use`, "Rename it."];
}

function isReserved(name: string): boolean {
  if (name.startsWith("latency.")) return true;
  return Object.hasOwn(metrics, name) && RESERVED.test(name);
}
