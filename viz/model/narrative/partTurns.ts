/**
 * Tracks the leaders of a protocol's parts, from fields such as `config/role` and `config/term`. A part is a protocol
 * embedded in another, such as the Raft group of the controllers. Each change ("turn") is recorded as it is seen, and
 * at the end the turns become spans of constant status, role and term.
 */
import { getOrAdd } from "../../../sim/data/maps.ts";
import { isTurn, type SkimmedChange } from "../../../sim/trace/skim-changes.ts";
import type { Span } from "./story.ts";

/** `from` is the index of the event at which the change happens. */
type Turn = Pick<Span, "from"> & Partial<Pick<Span, "status" | "role" | "term">>;

/** Whether a field is the role or the term of a part. */
export function isTurnOfPart(field: string): boolean {
  const slash = field.indexOf("/");
  return slash > 0 && isTurn(field.slice(slash + 1));
}

export class PartTurns {
  /** The changes for each part and node. */
  readonly #turns = new Map<string, Turn[][]>();

  /** Records a change of a part's role or term. Calls may come in any order. */
  change(from: number, node: number, field: string, change: SkimmedChange | undefined): void {
    if (change?.type !== "set") return;
    const [part, name] = field.split("/") as [string, string];
    const { value } = change;
    const byNode = getOrAdd(this.#turns, part, () => []);

    byNode[node] ??= [];
    if (name === "role") byNode[node].push({ from, role: typeof value === "string" ? value : "" });
    else byNode[node].push({ from, term: typeof value === "number" ? value : -1 });
  }

  /**
   * The spans of every pair of a part and a node, as one list for each pair. `nodeSpans` say when each node was up, and
   * `events` is the length of the run.
   */
  spans(nodeSpans: readonly (readonly Span[])[], events: number): Span[][] {
    return [...this.#turns].flatMap(([part, byNode]) =>
      nodeSpans.map((spans, node) => {
        const turns: Turn[] = [...spans.map(({ from, status }) => ({ from, status })), ...(byNode[node] ?? [])];
        return spansOf(
          { node, part, from: 0, until: events, status: "down", role: "", term: -1 },
          turns.sort((a, b) => a.from - b.from),
        );
      }),
    );
  }
}

/** Splits the run into spans at each turn that changes something. */
function spansOf(initial: Span, turns: readonly Turn[]): Span[] {
  const spans: Span[] = [];
  let current = initial;
  for (const turn of turns) {
    const next = { ...current, ...turn };
    if (next.status === current.status && next.role === current.role && next.term === current.term) continue;
    if (next.from > current.from) spans.push({ ...current, until: next.from });
    current = next;
  }
  return [...spans, current];
}

/**
 * Merges a node's parts into one list of spans. Each describes the parts that the node leads, or else its first part.
 */
export function mergeParts(parts: readonly (readonly Span[])[]): readonly Span[] {
  if (parts.length <= 1) return parts[0] ?? [];

  const merged: Span[] = [];
  const positions = parts.map(() => 0);
  let last: readonly Span[] = [];
  // Visits every event at which a span of some part begins. `positions` has each part's current span.
  for (const from of [...new Set(parts.flat().map((span) => span.from))].sort((a, b) => a - b)) {
    const current = parts.map((spans, part) => {
      while ((spans[positions[part]! + 1]?.from ?? Infinity) <= from) positions[part]! += 1;
      return spans[positions[part]!]!;
    });
    const led = current.filter(({ role }) => role === "leader");
    const chosen = led.length > 0 ? led : [current[0]!];
    const isUnchanged = chosen.length === last.length && chosen.every((span, at) => span === last[at]);
    if (isUnchanged) continue;

    if (last.length > 0) merged.push({ ...merged.pop()!, until: from });
    merged.push({ ...chosen[0]!, from, ...(led.length > 1 && { part: led.map(({ part }) => part).join(", ") }) });
    last = chosen;
  }
  return merged;
}
