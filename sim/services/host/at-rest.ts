/** Decides from its reported state whether a Raft cluster is stable, so that a hunt's run can end early. */
import { seconds } from "../../kernel/time.ts";
import type { ReportedState } from "../../runtime/assertions.ts";
import type { Orchestrator } from "../../runtime/process.ts";

const REST_NS = seconds(1);
const WATCHED = ["role", "term", "snapshots"];

/** Whether it has one leader, one term and no candidate, and has had no election or snapshot for a while. */
export function isAtRest({ notes, now }: Pick<Orchestrator, "notes" | "now">): boolean {
  const latest = new Map<string, ReportedState>();
  for (const note of notes) {
    if (note.type !== "state") continue;
    const before = latest.get(note.node);
    if (now - note.atNs < REST_NS && WATCHED.some((field) => note.state[field] !== before?.[field])) return false;
    latest.set(note.node, note.state);
  }
  const valuesOf = (field: string): unknown[] => [...latest.values()].flatMap((state) => state[field] ?? []);
  const contenders = valuesOf("role").filter((role) => role === "leader" || String(role).endsWith("candidate"));
  return contenders.join() === "leader" && new Set(valuesOf("term")).size <= 1;
}
