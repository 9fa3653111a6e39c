/** The votes of an election, read from the fields `role`, `term`, `votes` and `votedFor`. */
import { isLeading } from "../model/layout/roles.ts";
import type { Fields } from "./fields.ts";

export interface Votes {
  /** For a candidate, whether the vote of each node in the election has arrived. */
  readonly granted: readonly boolean[];
  readonly text: string;
}

const NONE: Votes = { granted: [], text: "" };

/**
 * What one node shows in one election: as a candidate the votes that it has, or else the candidate that it voted for,
 * while that one is still campaigning in the same term. `prefix` starts the names of the election's state fields.
 */
function votesIn(prefix: string, node: number, names: readonly string[], nodes: readonly Fields[]): Votes {
  const fieldOf = (at: number, field: string): unknown => nodes[at]?.get(prefix + field);
  const votesOf = (at: number): unknown[] => {
    const votes = fieldOf(at, "votes");
    const role = fieldOf(at, "role");
    const isCandidate = typeof role === "string" && !isLeading(role) && role !== "follower";
    return isCandidate && Array.isArray(votes) ? votes : [];
  };

  const electors = names.filter((_, at) => fieldOf(at, "role") !== undefined);
  const voters = electors.filter((name) => votesOf(node).includes(name));
  if (voters.length > 0) {
    const kind = fieldOf(node, "role") === "preCandidate" ? "pre-votes" : "votes";
    return { granted: electors.map((name) => voters.includes(name)), text: `${kind}: ${voters.join(", ")}` };
  }

  const chosen = names.indexOf(String(fieldOf(node, "votedFor")));
  const isOpen = votesOf(chosen).length > 0 && fieldOf(chosen, "term") === fieldOf(node, "term");
  return isOpen ? { granted: [], text: `voted for ${names[chosen]}` } : NONE;
}

/** The votes in the node's own election, or else in that of a part that it runs. A decided election has none. */
export function votesAt(node: number, names: readonly string[], nodes: readonly Fields[]): Votes {
  // The field `role` gives the prefix "", and a part's field such as `config/role` gives "config/".
  const prefixes = [...(nodes[node]?.keys() ?? [])].flatMap((field) => /^(.+\/|)role$/.exec(field)?.[1] ?? []);
  return prefixes.map((prefix) => votesIn(prefix, node, names, nodes)).find((votes) => votes !== NONE) ?? NONE;
}

/** Where the dots of so many votes are: on an arc to the left of a node, which is at the origin. */
export function voteSpots(count: number, radius: number): { x: number; y: number }[] {
  return Array.from({ length: count }, (_, at) => {
    const angle = (at - (count - 1) / 2) * Math.min(10 / radius, (2 * Math.PI) / count);
    return { x: -radius * Math.cos(angle), y: radius * Math.sin(angle) };
  });
}

/** An SVG path with a dot for each vote that is, or is not, granted. */
export function voteDots(granted: readonly boolean[], isGranted: boolean, radius: number): string {
  const dots = voteSpots(granted.length, radius).filter((_, at) => granted[at] === isGranted);
  const circle = "a3.5 3.5 0 1 0 7 0a3.5 3.5 0 1 0 -7 0";
  return dots.map(({ x, y }) => `M${(x - 3.5).toFixed(1)} ${y.toFixed(1)}${circle}`).join("");
}
