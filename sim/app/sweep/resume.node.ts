/** The plan that `--resume` continues. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { asJournalled } from "../../campaign/design/resume.ts";
import { JournalError } from "../../campaign/journal/journal.ts";
import { readJournalFile } from "../../campaign/workers/journal-file.ts";
import { resumedSlug } from "../files/resumed-slug.ts";
import type { NamedSweep } from "./plan.node.ts";

type Named = Pick<NamedSweep, "plan" | "sweep" | "slug">;
type Resuming = { readonly resume: boolean; readonly folder: string };

export const journalPath = ({ slug, sweep }: Named, folder: string): string =>
  join(folder, `${slug}-seed${sweep.firstSeed}.sweep.jsonl`);

/** The sweep under the name that its journal has. */
export function withResumedSlug<Sweep extends Named>(named: Sweep, { resume, folder }: Resuming): Sweep {
  const headerOf = (slug: string) => {
    const path = journalPath({ ...named, slug }, folder);
    return existsSync(path) ? readJournalFile(path)?.header : undefined;
  };
  return resume ? { ...named, slug: resumedSlug(named.slug, named.plan.file, headerOf) } : named;
}

export function resumedSweep(named: NamedSweep, { resume, folder }: Resuming): NamedSweep {
  const renamed = withResumedSlug(named, { resume, folder });
  if (!resume) return renamed;
  try {
    const journal = readJournalFile(journalPath(renamed, folder));
    const planned = { ...renamed, plan: { ...renamed.plan, storedBy: journal?.header.plan.storedBy } };
    if (planned.sweep.design !== undefined) return asJournalled(planned, journal?.header);
    if (planned.plan.question === undefined) return planned;
    if (journal === undefined || journal.header.plan.question !== undefined) return planned;
    // Earlier releases checked nothing in the sweep of a question.
    return { ...planned, plan: { ...planned.plan, overrides: journal.header.plan.overrides, question: undefined } };
  } catch (error) {
    // The campaign reports a journal that is missing or damaged when it opens it.
    if (error instanceof JournalError) return renamed;
    throw error;
  }
}
