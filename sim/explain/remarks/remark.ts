/** A remark qualifies a verdict without changing it. */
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
  /** These two follow from the table of kinds. They are stored for readers that lack it. */
  readonly severity: Severity;
  readonly text: string;
}

/** From a source that words its own remarks. The subject has no counts or times. */
export type Worded = Pick<Remark, "subject" | "text">;

/** A remark in the report of many runs. One that is about them all has no count. */
export interface CountedRemark extends Remark {
  /** How many runs had it, and the first of them. */
  readonly runs?: number;
  readonly seed?: number;
  /** Only a hunt's run of the scenario as written had it. */
  readonly isAsWritten?: true;
}

type FiguresOf<Kind extends RemarkKind> = Parameters<(typeof remarkKinds)[Kind]["wording"]>[1];

export function remark<Kind extends RemarkKind>(
  kind: Kind,
  subject: string,
  ...given: [FiguresOf<Kind>] extends [void] ? [] : [figures: FiguresOf<Kind>]
): Remark {
  const figures: unknown = given[0];
  const { severity, wording } = remarkKinds[kind] as RemarkRow<unknown>;
  const text = wording(subject, figures);
  return { kind, subject, ...(typeof figures === "object" && figures !== null && { figures }), severity, text };
}

/** A file from another release may have kinds that the table lacks. */
export const rowOf = ({ kind }: Remark): RemarkRow<never> => remarkKinds[kind] ?? remarkKinds["stored.warning"];

export const remarkKey = ({ kind, subject }: Remark): string => `${kind} ${subject}`;

export const appliesTo = (scope: RemarkScope, remark: Remark): boolean =>
  SCOPES.indexOf(scope) <= SCOPES.indexOf(rowOf(remark).scope);

export const bySeverity = (remark: Pick<Remark, "severity">, other: Pick<Remark, "severity">): number =>
  SEVERITIES.indexOf(remark.severity) - SEVERITIES.indexOf(other.severity);

export const bySeriousness = (remark: Remark, other: Remark): number =>
  bySeverity(remark, other) || (rowOf(other).priority ?? 0) - (rowOf(remark).priority ?? 0);

const HARM_KINDS = new Map<string, Extract<RemarkKind, `harm.${"lostWrites" | "downtime" | "untested"}`>>([
  ["writes.lost", "harm.lostWrites"],
  ["availability", "harm.downtime"],
  ["unavailable.total", "harm.downtime"],
  ["faults", "harm.untested"],
]);

/** `name` is the expectation or metric that would cover the harm. */
export const harmRemark = ({ name, text }: { readonly name: string; readonly text: string }): Remark =>
  remark(HARM_KINDS.get(name) ?? "harm.other", name, text);
