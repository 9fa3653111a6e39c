/** What a process adds to the report when it ends, or when the run does. */
import { seconds } from "../../kernel/time.ts";
import type { AssertionCount } from "../../runtime/assertions.ts";
import type { Orchestrator } from "../../runtime/process.ts";
import type { Guest } from "../../guests/async/guest.ts";
import type { Unsettled } from "../../guests/async/service-bridge.ts";

/** A younger promise may belong to work that is still in progress. */
const MIN_AGE_NS = seconds(2);

/** Notes a JavaScript process's assertions, and its promises pending for `minAgeNs` or more. Infinity skips those. */
export function noteFindings(
  { entries: { service } }: Guest,
  node: string,
  orchestrator: Orchestrator,
  minAgeNs = Math.min(MIN_AGE_NS, orchestrator.now / 4),
): void {
  orchestrator.note({ type: "evaluated", node, count: service.evaluations() });
  const counts = JSON.parse(service.named()) as AssertionCount[];
  if (counts.length > 0) orchestrator.note({ type: "assertions", node, counts });
  const places = new Map<string, { count: number; sinceNs: number }>();
  const unsettled = minAgeNs === Infinity ? [] : (JSON.parse(service.unsettled()) as Unsettled[]);
  for (const { place, ageNs } of unsettled.filter((promise) => promise.ageNs >= minAgeNs)) {
    const { count = 0, sinceNs = orchestrator.now - ageNs } = places.get(place) ?? {};
    places.set(place, { count: count + 1, sinceNs });
  }
  for (const [place, found] of places) orchestrator.note({ type: "unsettled", node, place, ...found });
}
