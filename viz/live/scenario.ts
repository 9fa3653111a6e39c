/** Starts a live session from an ordinary scenario. */
import { parse } from "yaml";
import type { Setup } from "./wire.ts";
import { keysDroppedBy } from "../../sim/scenario/derived.ts";

/** They do not affect the run, and would only lengthen a link. */
const UNUSED = keysDroppedBy("live");

/** The user takes over at `takeoverNs`, by default at the scenario's end. */
export function setupOfScenario(source: string, takeoverNs = Number.MAX_SAFE_INTEGER): Setup {
  // The scenario's reader has already limited its aliases.
  const data = parse(source, { merge: true, maxAliasCount: -1 }) as Setup;
  const used = Object.entries(data).filter(([key]) => !UNUSED.includes(key));
  return { ...Object.fromEntries(used), protocol: data.protocol, takeover: Math.round(takeoverNs) };
}

/** The keys that make another protocol play the same scenario; none if the setup is no scenario. */
export function playOf({ takeover, duration, workload, faults }: Setup): object {
  return takeover === undefined ? {} : { takeover, duration, workload, faults };
}
