import { addTo } from "../data/maps.ts";

/** The names of endpoints by their number: nodes first, clients after them. */
export interface Names {
  readonly nodes: readonly string[];
  readonly clients: readonly string[];
  readonly protocol?: string | undefined;
  /** The protocol's `drawn`, as a trace's header has it. */
  readonly drawn?:
    | {
        readonly term?: unknown;
        readonly roleNames?: unknown;
        readonly messageNames?: unknown;
      }
    | undefined;
}

/** What the protocol calls a term, such as `ballot`. */
export const termName = ({ drawn }: Names): string => (typeof drawn?.term === "string" ? drawn.term : "term");

/** What the protocol calls a role, such as `primary` for `leader`. */
export function roleName(role: string, { drawn }: Pick<Names, "drawn">): string {
  const name = Object(drawn?.roleNames)[role];
  return typeof name === "string" ? name : role;
}

/** The name under which a field of a node or of an event is shown. */
export const fieldLabel = (field: string, names: Names): string => (field === "term" ? termName(names) : field);

export function endpointName(endpoint: number, names: Names): string {
  const name = endpoint < names.nodes.length ? names.nodes[endpoint] : names.clients[endpoint - names.nodes.length];
  return name ?? `?${endpoint}`;
}

/** True for a client's number. */
export function isClient(endpoint: number, names: Names): boolean {
  return endpoint >= names.nodes.length;
}

/** Each node that leads a part, with a title such as `leader of shard-1 and shard-2`. */
export function partTitles(leaders: Iterable<readonly [part: string, node: string]>): [node: string, title: string][] {
  const parts = new Map<string, string[]>();
  for (const [part, node] of leaders) if (part !== "") addTo(parts, node, part);
  return Array.from(parts, ([node, own]) => [node, `leader of ${own.sort().join(" and ")}`]);
}
