/**
 * A remark qualifies a verdict without changing it, as in "PASS, but …". Its kind selects a row of `remarkKinds`,
 * which gives its severity and builds its text from its subject and figures.
 */
import {
  remarkKinds,
  SCOPES,
  SEVERITIES,
  type RemarkKind,
  type RemarkRow,
  type RemarkScope,
  type Severity,
} from "./kinds.ts";

export interface Remark {
  readonly kind: RemarkKind;
  /** What it is about, such as a fault's name. Remarks of one kind and subject count as the same in different runs. */
  readonly subject: string;
  readonly figures?: object;
  /** The severity and the text follow from the table of kinds. They are stored for readers that lack the table. */
  readonly severity: Severity;
  readonly text: string;
}

/** A remark whose source supplies the text. The subject must have no counts or times. */
export type Worded = Pick<Remark, "subject" | "text">;

/** A remark in the report of many runs. It has no count if it is about the runs as a whole. */
export interface CountedRemark extends Remark {
  /** How many runs had it, and the seed of the first. */
  readonly runs?: number;
  readonly seed?: number;
  /** Only a hunt's run of the scenario as written had it. */
  readonly isAsWritten?: true;
}

type FiguresOf<Kind extends RemarkKind> = Parameters<(typeof remarkKinds)[Kind]["wording"]>[1];

/** Creates a remark. The third argument is required exactly if the kind's wording takes figures. */
export function remark<Kind extends RemarkKind>(
  kind: Kind,
  subject: string,
  ...given: [FiguresOf<Kind>] extends [void] ? [] : [figures: FiguresOf<Kind>]
): Remark {
  const figures: unknown = given[0];
  const { severity, wording } = remarkKinds[kind] as RemarkRow<unknown>;
  const text = wording(subject, figures);
  const hasFigures = typeof figures === "object" && figures !== null;
  return { kind, subject, ...(hasFigures && { figures }), severity, text };
}

/** The remark's row in the table of kinds. An unknown kind, from another release's file, counts as a warning. */
export const rowOf = ({ kind }: Remark): RemarkRow<never> => remarkKinds[kind] ?? remarkKinds["stored.warning"];

export const remarkKey = ({ kind, subject }: Remark): string => `${kind} ${subject}`;

/** Whether a remark applies to a run of this scope: as written, under random faults, or generated, in this order. */
export const appliesTo = (scope: RemarkScope, remark: Remark): boolean =>
  SCOPES.indexOf(scope) <= SCOPES.indexOf(rowOf(remark).scope);

export const bySeverity = (remark: Pick<Remark, "severity">, other: Pick<Remark, "severity">): number =>
  SEVERITIES.indexOf(remark.severity) - SEVERITIES.indexOf(other.severity);

/** Sorts by severity, and then by the priority of the kind, the highest first. */
export const bySeriousness = (remark: Remark, other: Remark): number =>
  bySeverity(remark, other) || (rowOf(other).priority ?? 0) - (rowOf(remark).priority ?? 0);

const HARM_KINDS = new Map<string, Extract<RemarkKind, `harm.${"lostWrites" | "downtime" | "untested"}`>>([
  ["writes.lost", "harm.lostWrites"],
  ["availability", "harm.downtime"],
  ["unavailable.total", "harm.downtime"],
  ["faults", "harm.untested"],
]);

/** A remark on harm, such as lost writes, that the scenario does not check. `name` is the expectation that would. */
export const harmRemark = ({ name, text }: { readonly name: string; readonly text: string }): Remark =>
  remark(HARM_KINDS.get(name) ?? "harm.other", name, text);
