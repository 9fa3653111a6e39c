/**
 * What the checks of Raft's properties share. A report is one update of an instance's state, and `update` has only the
 * fields that it gave. An entry is a log entry that an instance stored.
 */
import { formatInstant } from "../../explain/index.ts";
import type { Entry, Report } from "./reports.ts";

export type Counter = "term" | "commit" | "last";

export interface Finding {
  /** How many reports or pairs of them it examined. */
  readonly count: number;
  readonly violation?: { readonly report: Report | Entry; readonly text: string };
}

export const read = ({ update }: Report, field: Counter): number => update[field] as number;
export const at = ({ atNs }: Report | Entry): string => `at ${formatInstant(atNs)}`;
/** Whether the report's update has all of these fields. `listing` selects such reports. */
export const lists = ({ update }: Report, ...fields: Counter[]): boolean =>
  fields.every((field) => typeof update[field] === "number");
export const listing = (reports: readonly Report[], ...fields: Counter[]): Report[] =>
  reports.filter((report) => lists(report, ...fields));
export const ofLeaders = (reports: readonly Report[]): Report[] =>
  reports.filter(({ update }) => update["role"] === "leader");
export const violated = (report: Report | Entry, text: string): Finding => ({ count: 1, violation: { report, text } });
