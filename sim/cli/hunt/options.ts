/** What `splitbrain hunt` is asked for on the command line, checked. */
import { availableParallelism } from "node:os";
import { parseDuration, parseSize, QuantityError } from "../../scenario/values/quantities.ts";
import type { Shard } from "../../campaign/journal/shard.ts";
import { WORKER_MEMORY_MIB } from "../../campaign/workers/engine.ts";
import type { Args } from "../command.ts";
import { UsageError } from "../exit.ts";
import { isMutantSelection, type Reporter } from "./choices.ts";
import { DEFAULT_FOLDER } from "../../app/files/output.node.ts";

export interface HuntSettings {
  /** Infinity: until time is over. */
  readonly runs: number;
  /** Of wall time, interruptions left out, in milliseconds. Infinity: until all runs are done. */
  readonly timeMs: number;
  /** Whether --time was given. The default limit does not apply to shrinking. */
  readonly isTimeGiven?: boolean;
  readonly workers: number;
  readonly keepGoing: boolean;
  readonly resume: boolean;
  /** After a campaign without a failure: the same one of every mutant. */
  readonly audit: boolean;
  /** Which part of the campaign is done here; undefined: all of it. */
  readonly shard: Shard | undefined;
  /** The redis whose workers do the runs; undefined: processes of this machine. */
  readonly queue: string | undefined;
  readonly budget: number | undefined;
  readonly mostEvents: number;
  readonly memoryMiB: number;
  readonly stallMs: number;
  readonly reporter: Reporter;
  readonly quiet: boolean;
  readonly verbose?: boolean;
  readonly folder: string;
  /** The words of the command, without what changes nothing in the campaign's report. */
  readonly command: readonly string[];
}

/** Where neither --runs nor --time is given: as much as a person waits for. */
const USUAL_RUNS = 1000;
const USUAL_TIME_MS = 60_000;

const NS_PER_MS = 1_000_000;
const BYTES_PER_MIB = 1024 * 1024;

/** Throws a UsageError where an option is wrong. */
export function huntSettings(args: Args): HuntSettings {
  const runs = args.whole("runs", 1, Number.MAX_SAFE_INTEGER);
  const timeMs = duration(args, "time");
  const hasLimit = runs !== undefined || timeMs !== undefined;
  checkSpread(args, runs);
  checkAudit(args);
  return {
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
    verbose: args.flag("verbose"),
    folder: args.text("out") ?? DEFAULT_FOLDER,
    command: commandOf(args),
  };
}

const OF_THE_CAMPAIGN = ["runs", "time", "seed", "mutant", "budget", "run-events", "run-timeout", "run-memory"] as const;

/** What somebody else has to say for the same campaign. */
function commandOf(args: Args): string[] {
  const valued = OF_THE_CAMPAIGN.flatMap((name) => (args.isGiven(name) ? [`--${name}`, args.text(name) as string] : []));
  const flags = (["keep-going", "vary", "default-options"] as const).flatMap((name) => (args.flag(name) ? [`--${name}`] : []));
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

/** A duration of wall time, in milliseconds. */
export function duration(args: Args, name: string): number | undefined {
  const ns = quantity(args, name, parseDuration);
  if (ns === undefined) return undefined;
  if (ns < NS_PER_MS) throw new UsageError(`--${name} must be at least 1ms, not '${args.text(name)}'`);
  return Math.round(ns / NS_PER_MS);
}

/** Node itself does not start with less. */
const LEAST_MIB = 32;

export function memory(args: Args, name = "run-memory"): number | undefined {
  const bytes = quantity(args, name, parseSize);
  if (bytes === undefined) return undefined;
  if (bytes < LEAST_MIB * BYTES_PER_MIB) throw new UsageError(`--${name} must be at least ${LEAST_MIB}MiB, not '${args.text(name)}'`);
  return Math.floor(bytes / BYTES_PER_MIB);
}

function quantity(args: Args, name: string, parse: (text: string) => number): number | undefined {
  const text = args.text(name);
  if (text === undefined) return undefined;
  try {
    return parse(text);
  } catch (error) {
    if (!(error instanceof QuantityError)) throw error;
    throw new UsageError(`--${name}: ${error.message}`, error.hint);
  }
}
