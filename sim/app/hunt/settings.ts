/** The limits, the files and the workers of a hunt or a sweep. */
import type { Shard } from "../../campaign/journal/shard.ts";
import type { Host } from "../host.ts";

export interface CampaignSettings {
  readonly host: Host;
  /** The maximum number of runs. With Infinity, only the time limit applies. */
  readonly runs: number;
  /** The limit on wall time in milliseconds, excluding interruptions. With Infinity, only `runs` applies. */
  readonly timeMs: number;
  /** Whether --time was given. The default limit does not apply to shrinking. */
  readonly isTimeGiven?: boolean;
  /** From `performance.now()`, if the time for loading the scenario is to count as well. */
  readonly startMs?: number;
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
  readonly folder: string;
  /** The result is not masked. Failure files always are. */
  readonly showsSecrets?: boolean | undefined;
  /** The words of the command, without what changes nothing in the campaign's report. */
  readonly command: readonly string[];
}
