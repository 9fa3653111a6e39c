/** What a process that is still running at the end of a run adds to the report. */
import type { Orchestrator } from "../../runtime/process.ts";
import type { Guest } from "../async/guest.ts";
import type { Unsettled } from "../async/service-bridge.ts";

export function noteFindings({ entries: { service } }: Guest, node: string, orchestrator: Orchestrator): void {
  orchestrator.note({ type: "evaluated", node, count: service.evaluations() });
  const places = new Map<string, { count: number; sinceNs: number }>();
  for (const { place, createdNs } of JSON.parse(service.unsettled()) as Unsettled[]) {
    const { count = 0, sinceNs = createdNs } = places.get(place) ?? {};
    places.set(place, { count: count + 1, sinceNs });
  }
  for (const [place, found] of places) orchestrator.note({ type: "unsettled", node, place, ...found });
}
