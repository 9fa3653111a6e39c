/** `splitbrain merge` from its words to the campaign's report and exit code. */
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { JournalError, MATRIX } from "../../campaign/journal/journal.ts";
import type { FoundShard } from "../../campaign/journal/merge.ts";
import { readJournalFile } from "../../campaign/workers/journal-file.ts";
import type { Args } from "../command.ts";
import { UsageError } from "../exit.ts";
import { reportStoredSweep } from "../sweep/stored.ts";
import { reporterOf } from "../hunt/options.ts";
import { withPage } from "../hunt/page.ts";
import { report } from "../hunt/reporters.ts";
import { merge, wholeJournal } from "../../app/merge/merge.node.ts";
import { nodeHost } from "../../app/host.node.ts";
import { DEFAULT_FOLDER, systemReason } from "../../app/files/output.node.ts";
import type { Terminal } from "../output/terminal.ts";
import { callerOf } from "../caller.ts";
import { huntExitCode } from "../hunt/exit-code.ts";

const SHARD = /\.shard\d+of\d+\.hunt\.jsonl$/;
const JOURNAL = /\.(hunt|sweep)\.jsonl$/;

/** Throws before anything is written where the journals are not one whole journal, or those of one campaign's shards. */
export async function mergeJournals(args: Args, terminal: Terminal): Promise<number> {
  const settings = { reporter: reporterOf(args), quiet: args.flag("quiet"), verbose: args.flag("verbose"), folder: args.text("out") ?? DEFAULT_FOLDER };
  try {
    const found = findShards(args.texts("journals"), settings.quiet ? undefined : terminal);
    const whole = wholeJournal(found);
    if (whole?.journal.header.steering?.startsWith(MATRIX) === true) return reportStoredSweep(whole, settings, terminal);
    const allowsCommands = args.flag("allow-commands");
    const caller = callerOf(terminal, settings.quiet);
    const showsSecrets = args.flag("show-secrets");
    const result = await merge(found, { ...settings, allowsCommands, showsSecrets, host: nodeHost }, caller);
    report(withPage(result, { ...settings, showsSecrets }), settings, terminal);
    return huntExitCode(result);
  } catch (error) {
    throw error instanceof JournalError ? new UsageError(error.message, error.hint) : error;
  }
}

/** The journals that are named, and those of shards in folders that are named, whatever else lies there. */
function findShards(paths: readonly string[], terminal: Terminal | undefined): FoundShard[] {
  const names = [...new Set(paths.flatMap(journalsAt))].sort();
  return names.flatMap((name) => {
    const journal = readJournalFile(name);
    if (journal === undefined) terminal?.say(`${name} has no header line and is ignored`);
    if (journal?.isTorn === true) terminal?.say(`${name}: the last line is incomplete and is ignored`);
    if (journal !== undefined && journal.damaged.length > 0) terminal?.say(`${name}: damaged entries are ignored: line ${journal.damaged.slice(0, 10).join(", ")}${journal.damaged.length > 10 ? " and others" : ""}`);
    return journal === undefined ? [] : [{ name, journal }];
  });
}

function journalsAt(path: string): string[] {
  const stat = statSync(path, { throwIfNoEntry: false });
  if (stat === undefined) throw new UsageError(`journal ${path} does not exist`, "A hunt or sweep writes its journal to .splitbrain/ or to the folder given with --out.");
  // `merge .splitbrain/*` also names what a hunt writes beside its journal.
  if (!stat.isDirectory()) return /\.hunt\.html$|(^|\/)\.(gitignore|splitbrain-[\w-]+)$/.test(path) ? [] : [path];
  const journals = readNames(path).filter((name) => JOURNAL.test(name)).map((name) => join(path, name)).sort();
  const shards = journals.filter((name) => SHARD.test(name));
  if (shards.length > 0) return shards;
  if (journals.length === 0) throw new UsageError(`no journals found in ${path}`, "Their names end in .hunt.jsonl or .sweep.jsonl.");
  if (journals.length > 1) throw new UsageError(`${path} contains the journals of ${journals.length} hunts or sweeps, and no shards`, `Name one of them: ${journals.slice(0, 5).join(", ")}${journals.length > 5 ? ", …" : ""}`);
  return journals;
}

function readNames(folder: string): string[] {
  try {
    return readdirSync(folder, { recursive: true, encoding: "utf8" });
  } catch (error) {
    throw new UsageError(`cannot read ${folder}: ${systemReason(error)}`);
  }
}
