/** What `splitbrain hunt` is asked for on the command line, checked. */
import { availableParallelism } from "node:os";
import type { Shard } from "../../campaign/journal/shard.ts";
import { WORKER_MEMORY_MIB } from "../../campaign/workers/engine.ts";
import type { Args } from "../command.ts";
import { UsageError } from "../exit.ts";
import { isMutantSelection, type Reporter } from "./choices.ts";
import { DEFAULT_FOLDER } from "../../app/files/output.node.ts";
import { nodeHost } from "../../app/host.node.ts";
import type { CampaignSettings } from "../../app/hunt/settings.ts";
import { duration, memory } from "../load/quantities.ts";

export interface HuntSettings extends CampaignSettings {
  readonly reporter: Reporter;
  readonly quiet: boolean;
  readonly verbose?: boolean;
  /** The values of `--set`. */
  readonly set?: readonly string[] | undefined;
}

/** Where neither --runs nor --time is given: as much as a person waits for. */
const USUAL_RUNS = 1000;
const USUAL_TIME_MS = 60_000;

/** Throws a UsageError where an option is wrong. */
export function huntSettings(args: Args): HuntSettings {
  const runs = args.whole("runs", 1, Number.MAX_SAFE_INTEGER);
  const timeMs = duration(args, "time");
  const hasLimit = runs !== undefined || timeMs !== undefined;
  checkSpread(args, runs);
  checkAudit(args);
  return {
    host: nodeHost,
    runs: runs ?? (hasLimit ? Infinity : USUAL_RUNS),
    timeMs: timeMs ?? (hasLimit ? Infinity : USUAL_TIME_MS),
    isTimeGiven: timeMs !== undefined,
    workers: args.whole("workers", 1, 1024) ?? availableParallelism(),
    keepGoing: args.flag("keep-going"),
    resume: args.flag("resume"),
    audit: args.flag("audit"),
    shard: shardOf(args),
    queue: queueOf(args),
    budget: args.whole("budget", 1, Number.MAX_SAFE_INTEGER),
    mostEvents: args.whole("run-events", 1, Number.MAX_SAFE_INTEGER) ?? 20_000_000,
    memoryMiB: memory(args) ?? WORKER_MEMORY_MIB,
    stallMs: duration(args, "run-timeout") ?? 30_000,
    reporter: reporterOf(args),
    quiet: args.flag("quiet"),
    showsSecrets: args.flag("show-secrets"),
    verbose: args.flag("verbose"),
    set: args.texts("set"),
    folder: args.text("out") ?? DEFAULT_FOLDER,
    command: commandOf(args),
  };
}

const OF_THE_CAMPAIGN = ["runs", "time", "seed", "mutant", "budget", "run-events", "run-timeout", "run-memory"] as const;

/** What somebody else has to say for the same campaign. */
function commandOf(args: Args): string[] {
  const valued = OF_THE_CAMPAIGN.flatMap((name) => (args.isGiven(name) ? [`--${name}`, args.text(name) as string] : []));
  const flags = (["keep-going", "vary", "default-options", "no-walks", "long-faults", "no-long-faults"] as const)
    .flatMap((name) => (args.flag(name) ? [`--${name}`] : []));
  return ["hunt", args.text("scenario") ?? "-", ...valued, ...flags, ...args.texts("set").flatMap((one) => ["--set", one])];
}

/** Throws a UsageError where --json and --reporter contradict each other. */
export function reporterOf(args: Args): Reporter {
  const chosen = args.text("reporter") as Reporter | undefined;
  if (args.flag("json") && chosen !== undefined && chosen !== "json") throw new UsageError(`--json and --reporter ${chosen} cannot be used together`, "Standard output can have only one format.");
  return args.flag("json") ? "json" : (chosen ?? "text");
}

/** `3/64`: the third of 64. */
function shardOf(args: Args): Shard | undefined {
  const text = args.text("shard");
  if (text === undefined) return undefined;
  const [, number, of] = (/^([1-9]\d{0,5})\/([1-9]\d{0,5})$/.exec(text) ?? []).map(Number);
  if (number !== undefined && of !== undefined && number <= of) return { number, of };
  throw new UsageError(`--shard expects a shard number and the number of shards, such as 3/64, not '${text}'`, "Shards are numbered from 1: the first of four is 1/4 and the last is 4/4.");
}

/** An address of a redis: `redis://host:6379`, with a name, a password and a database where they are needed. */
export function queueOf(args: Args): string | undefined {
  const text = args.text("queue");
  if (text === undefined) return undefined;
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url !== undefined && /^rediss?:$/.test(url.protocol) && url.hostname !== "" && /^(\/\d*)?$/.test(url.pathname)) return text;
  throw new UsageError("--queue expects the URL of a Redis server, such as redis://localhost:6379 or redis://user:password@host:6379/1");
}

/** What a campaign on many machines cannot be. */
function checkSpread(args: Args, runs: number | undefined): void {
  const [shard, queue] = [shardOf(args), queueOf(args)];
  if (shard !== undefined && queue !== undefined) throw new UsageError("--shard and --queue cannot be used together", "They are two different ways to spread a hunt over several machines.");
  if (queue !== undefined && args.isGiven("workers")) throw new UsageError("--workers and --queue cannot be used together", "Pass --workers to each `splitbrain worker` instead.");
  if (shard !== undefined && runs !== undefined && shard.number > runs) throw new UsageError(`--shard ${shard.number}/${shard.of} would be empty, because the hunt has only ${runs === 1 ? "1 run" : `${runs} runs`}`, "Use at most as many shards as runs.");
}

/** What goes through all mutants takes whole campaigns. */
function checkAudit(args: Args): void {
  const isAll = isMutantSelection(args.text("mutant"));
  if (args.flag("audit") && args.isGiven("mutant")) throw new UsageError("--audit and --mutant cannot be used together", "--audit hunts the correct protocol and then every mutant. --mutant all hunts only the mutants.");
  if (!isAll && !args.flag("audit")) return;
  const name = isAll ? `--mutant ${args.text("mutant")}` : "--audit";
  if (args.isGiven("shard")) throw new UsageError(`${name} and --shard cannot be used together`, "Each mutant gets a separate hunt. To spread those over several machines, use --queue.");
  if (isAll && args.flag("keep-going")) throw new UsageError(`${name} and --keep-going cannot be used together`, "Each mutant is hunted until its first failure. To see all failures of one mutant, use --mutant NAME --keep-going.");
}
