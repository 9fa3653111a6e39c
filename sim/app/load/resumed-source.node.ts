/** Lets `--resume` finish a campaign whose scenario has an input error that is newer than its journal. */
import { existsSync, readdirSync } from "node:fs";
import { basename, join } from "node:path";
import { JournalError, type JournalHeader } from "../../campaign/journal/journal.ts";
import { readJournalFile } from "../../campaign/workers/journal-file.ts";
import { InputError } from "../../scenario/reading/diagnostics.ts";
import { isEarlier, stamped } from "../../scenario/versions/release.ts";
import { findScenario } from "./namesake.node.ts";
import type { ScenarioSource } from "./scenario-source.node.ts";

/** Finds a scenario by its name. */
export type FindScenario = (name: string) => Promise<ScenarioSource>;

function headerOf(path: string): JournalHeader | undefined {
  try {
    return readJournalFile(path)?.header;
  } catch (error) {
    if (error instanceof JournalError) return undefined;
    throw error;
  }
}

/** The earlier release that began a campaign of this file. A journal's name is known only once its scenario loads. */
function releaseOfJournal(file: string, folder: string): string | undefined {
  const names = existsSync(folder) ? readdirSync(folder).filter((name) => /\.(hunt|sweep)\.jsonl$/.test(name)) : [];
  const headers = names.flatMap((name) => headerOf(join(folder, name)) ?? []);
  return headers.find(({ program, plan }) => isEarlier(program) && basename(plan.file) === basename(file))?.program;
}

/** If today's release refuses the scenario, plans again as if the journal's release had written it. */
export async function planResumable<Planned>(
  name: string,
  { resume, folder }: { readonly resume: boolean; readonly folder: string },
  plan: (find: FindScenario) => Promise<Planned>,
): Promise<Planned> {
  try {
    return await plan(findScenario);
  } catch (error) {
    const release = resume && error instanceof InputError ? releaseOfJournal(name, folder) : undefined;
    if (release === undefined) throw error;

    const source = await findScenario(name);
    return plan(async () => ({ ...source, text: stamped(source.text, release) }));
  }
}
