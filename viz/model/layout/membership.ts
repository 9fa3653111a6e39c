/** Recognizes a field in which each node keeps its view of the other nodes' status, as in SWIM. */
import { countOf, formatCount } from "../../../sim/text/units.ts";
import { isRecord } from "../../drawing/fields.ts";

/** By observer: its record, keyed by member. Undefined if the node does not show the field. */
export type Views = readonly ({ readonly [member: string]: unknown } | undefined)[];

/** An entry is a status such as `"suspect"`, or a record with one. */
export function statusIn(entry: unknown): string | undefined {
  const status = isRecord(entry) ? entry["status"] : entry;
  return typeof status === "string" ? status : undefined;
}

const LIVENESS = /^(alive|up|suspect|suspected|dead|down|failed|left)$/;

/** True if there are entries, all keyed by node and with a status, and at least one status is about liveness. */
export function isMembership(views: Views, nodes: readonly string[]): boolean {
  const names = new Set(nodes);
  const entries = views.flatMap((view) => Object.entries(view ?? {}));
  return (
    entries.every(([member, entry]) => names.has(member) && statusIn(entry) !== undefined) &&
    entries.some(([, entry]) => LIVENESS.test(statusIn(entry) ?? ""))
  );
}

export type Liveness = "alive" | "suspect" | "dead" | "other" | "none";

export function livenessOf(status: string | undefined): Liveness {
  if (status === undefined) return "none";
  if (status === "alive" || status === "up") return "alive";
  if (status.startsWith("suspect")) return "suspect";
  return status === "dead" || status === "down" || status === "failed" ? "dead" : "other";
}

/** Compares opinions with the facts. `isUp` is by node; the views of nodes that are down do not count. */
export function membershipSummary(views: Views, nodes: readonly string[], isUp: readonly boolean[]): string {
  const accusers = nodes.map(
    (name) => views.filter((view, observer) => isUp[observer] && livenessOf(statusIn(view?.[name])) === "dead").length,
  );
  const wrong = nodes.map((_, node) => node).filter((node) => isUp[node] && accusers[node]! > 0);
  const [worst] = wrong.toSorted((a, b) => accusers[b]! - accusers[a]!);
  if (worst === undefined) return "No running node is considered dead.";
  const count = accusers[worst]!;
  const more = wrong.length === 1 ? "" : ` (and ${countOf(wrong.length - 1, "more false positive")})`;
  return `${nodes[worst]} is up, but ${formatCount(count)} ${count === 1 ? "node considers" : "nodes consider"} it dead${more}.`;
}
