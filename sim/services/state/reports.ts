/** Selects from the state that instances reported. */
import type { NoteOf, ServicesFacts } from "../verdict/facts.ts";

export type Report = NoteOf<"state">;
export type Entry = NoteOf<"entry">;

/** What the instances of one service reported. */
export interface Group {
  readonly instances: readonly string[];
  /** Both kinds, in order. */
  readonly records: readonly (Report | Entry)[];
  readonly reports: readonly Report[];
  readonly entries: readonly Entry[];
}

export function groupOf(instances: readonly string[], allRecords: readonly (Report | Entry)[]): Group {
  const records = allRecords.filter(({ node }) => instances.includes(node));
  const reports = records.filter((record) => record.type === "state");
  return { instances, records, reports, entries: records.filter((record) => record.type === "entry") };
}

export function groupsIn({ notes, services }: ServicesFacts, untilNs = Infinity): Group[] {
  const allRecords = notes
    .filter((record) => record.type === "state" || record.type === "entry")
    .filter(({ atNs }) => atNs <= untilNs);
  return services.map(({ instances }) => groupOf(instances, allRecords));
}

export const reportsOf = (run: ServicesFacts, instances: readonly string[]): Report[] =>
  run.notesOf("state").filter(({ node }) => instances.includes(node));

/** The reports in which a field is higher than in all before. */
export function rises(reports: readonly Report[], field: string): Report[] {
  let highest = 0;
  return reports.filter(({ update: { [field]: value } }) => {
    if (typeof value !== "number" || value <= highest) return false;
    highest = value;
    return true;
  });
}

export const electionsIn = (reports: readonly Report[]): Report[] =>
  reports.filter(({ changes }) => changes.includes("leader"));

export const installsIn = (reports: readonly Report[]): Report[] =>
  reports.filter(({ changes }) => changes.includes("snapshot"));
