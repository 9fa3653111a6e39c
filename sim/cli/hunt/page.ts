/** Writes the page of a hunt of services, and beside it a replay of each failure. Both open from disk. */
import { basename, join } from "node:path";
import type { CampaignSettings } from "../../app/hunt/settings.ts";
import { maskedTrace } from "../../app/secrets/trace.ts";
import { SERVICES } from "../../scenario/services/config.ts";
import { readTraceFile } from "../../trace/file.node.ts";
import { UsageError } from "../exit.ts";
import { pageWithTrace } from "../export/page.ts";
import { prepareFolder, writeWhole } from "../../app/files/output.node.ts";
import type { HuntFailure, HuntResult } from "../../app/hunt/result.ts";
import { huntPage, shownFailures } from "./page-sections.ts";

type PageSettings = Pick<CampaignSettings, "folder" | "showsSecrets">;

/** Undefined if there is no trace, or a page cannot hold it. `view` still opens a large one. */
function writeReplay({ trace }: HuntFailure, { folder, showsSecrets }: PageSettings): string | undefined {
  if (trace === "") return undefined;
  const name = `${basename(trace, ".trace")}.html`;
  try {
    const recorded = readTraceFile(trace);
    const { scenario, seed } = recorded.header;
    const masked = showsSecrets === true ? undefined : maskedTrace(recorded);
    const run = { scenario, source: "", seed, moment: "", modules: [], isRecorded: true } as const;
    const page = pageWithTrace(run, masked ?? trace);
    return basename(writeWhole(join(folder, name), page, "the replay"));
  } catch (error) {
    if (error instanceof UsageError) return undefined;
    throw error;
  }
}

export function withPage(result: HuntResult, settings: PageSettings): HuntResult {
  const { folder } = settings;
  if (result.protocol !== SERVICES || result.runs === 0) return result;
  prepareFolder(folder);
  const usual = join(folder, `${basename(result.files.journal, ".jsonl")}.html`);
  const replays = shownFailures(result).map((failure) => writeReplay(failure, settings));
  const page = writeWhole(usual, huntPage(result, replays), "the hunt's page");
  return { ...result, files: { ...result.files, page } };
}
