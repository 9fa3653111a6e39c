/** Selects from the state that instances reported. */
import type { NoteOf, ServicesFacts } from "../verdict/facts.ts";

export type Report = NoteOf<"state">;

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
