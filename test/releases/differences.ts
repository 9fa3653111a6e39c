/** What a program written for one release would notice in the next. Reworded text and added fields do not count. */
import { read } from "../house/source.ts";

export interface Observed {
  readonly code: number | null;
  /** What `--json` printed, if anything. */
  readonly result?: any;
}

/** The paths of all fields. The items of a list share one path. */
function fieldsOf(value: unknown, path = "", found = new Set<string>()): Set<string> {
  if (Array.isArray(value)) for (const item of value) fieldsOf(item, `${path}[]`, found);
  else if (typeof value === "object" && value !== null)
    for (const [key, item] of Object.entries(value)) fieldsOf(item, `${path}.${key}`, found.add(`${path}.${key}`));
  return found;
}

/** The kinds that `verify` and `assertProperty` return in `warnings`. */
const warningsOf = ({ remarks = [] }: any = {}): string[] =>
  remarks.filter((one: any) => one.severity === "warning").map(({ kind }: any) => kind);

const verdictsOf = ({ verdict, expectations = [] }: any = {}): Map<string, string> =>
  new Map([["verdict", verdict], ...expectations.map((one: any) => [one.name, one.verdict])]);

const changedMetrics = (before: any, now: any): string[] =>
  Object.entries(before?.metrics ?? {})
    .filter(([name, value]) => typeof (value ?? 0) === "number" && now?.metrics?.[name] !== value)
    .map(([name, value]) => `metric ${name}: ${value} → ${now?.metrics?.[name]}`);

/** These hold a run's data or its wording's figures, so their keys and items change with the digest. */
const VARYING = /^\.(remarks\[\]\.figures|schedule|failures\[\]\.|moments|coverage|faults\.|sometimes\.)/;

export function differences(before: Observed, now: Observed): string[] {
  const verdicts = verdictsOf(now.result);
  const warnings = warningsOf(before.result);
  const fields = fieldsOf(now.result);
  const missing = [...fieldsOf(before.result)].filter((path) => !fields.has(path) && !VARYING.test(path));
  return [
    ...(before.code === now.code ? [] : [`exit code ${before.code} → ${now.code}`]),
    ...[...verdictsOf(before.result)]
      .filter(([name, verdict]) => verdicts.get(name) !== verdict)
      .map(([name, verdict]) => `${name}: ${verdict} → ${verdicts.get(name)}`),
    ...new Set(warningsOf(now.result).flatMap((kind) => (warnings.includes(kind) ? [] : `new warning ${kind}`))),
    ...changedMetrics(before.result, now.result),
    ...changedMetrics(before.result?.cured, now.result?.cured),
    // A missing field implies its own fields.
    ...missing
      .filter((path) => !missing.some((outer) => path.startsWith(`${outer}.`) || path.startsWith(`${outer}[`)))
      .map((path) => `no field ${path.slice(1)}`),
  ];
}

/** Every name is exact, so an entry cannot accept a difference that nobody has looked at. */
export interface Correction {
  readonly programs: readonly string[];
  /** These metrics may have any other value, or none. */
  readonly metrics?: readonly string[];
  /** Other differences, as the tests report them. */
  readonly differences?: readonly string[];
  readonly changelog: string;
}

export const corrected: Correction[] = JSON.parse(read("test/releases/corrected.json"));

export const ADVICE = "Restore the old behavior, or see “Compatibility” in test/README.md if the old result was wrong";

export const isCorrected = (program: string, difference: string, entries = corrected): boolean =>
  entries.some(
    ({ programs, metrics = [], differences: others = [] }) =>
      programs.includes(program) &&
      (others.includes(difference) ||
        metrics.some((name) => difference.startsWith(`metric ${name}: `) || difference === `no field metrics.${name}`)),
  );
