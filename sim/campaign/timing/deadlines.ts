/** Deadlines that a correct protocol cannot meet in a generated run. */
import type { AnyProtocol } from "../../protocol.ts";
import type { Fields } from "../swarm/data.ts";
import { MIN_TIMESCALE_MS, timeoutOf } from "../swarm/timescale.ts";
import type { Profile } from "../swarm/profile.ts";
import { USUAL_RECOVERY } from "../swarm/timeline.ts";
import { hasOwnTiming } from "./durations.ts";

interface Setup {
  readonly protocol: AnyProtocol;
  readonly profile: Profile;
  readonly options: Fields;
}

/** What a fast protocol's deadline lacks, because the generated network and disks have a floor. */
export function missingMs({ protocol, profile, options }: Setup, withinMs: number): number {
  if (!hasOwnTiming(protocol)) return 0;
  const worldSlowness = MIN_TIMESCALE_MS / timeoutOf(protocol, options, profile);
  const forWorldMs = Math.min(withinMs * worldSlowness, USUAL_RECOVERY * MIN_TIMESCALE_MS);
  return Math.max(0, forWorldMs - withinMs);
}
