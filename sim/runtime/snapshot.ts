/** Read-only access to a node's state, whether it is live or was received from another process. */
import type { AnyProtocol } from "../protocol.ts";
import { fieldsOf, outside } from "../protocol/parts.ts";
import type { Topology } from "./topology.ts";
import { replicatedOf } from "./replicated.ts";

export type State = { [field: string]: unknown };

export interface Observable {
  readonly protocol: AnyProtocol;
  /** The protocol's own state, without that of its parts. */
  readonly state: State;
  /** What invariants and the replay see, including the parts' fields as `part/field`. */
  show(): State;
  /** The data that must converge; undefined if the protocol declares none. */
  replicated(): ReturnType<NonNullable<AnyProtocol["replicated"]>> | undefined;
  /** One of its parts; undefined if the node does not run it. */
  part?(part: string): Pick<Observable, "protocol" | "state" | "replicated"> | undefined;
}

/** One record with the protocol's own fields and, as `part/field`, those of its parts. */
export function withParts<Part>(
  protocolFields: State,
  parts: Iterable<readonly [string, Part]>,
  fieldsOfPart: (part: Part) => State,
): State {
  const combined: State = { ...protocolFields };
  for (const [name, part] of parts) {
    for (const [field, value] of Object.entries(fieldsOfPart(part))) combined[outside(name, field)] = value;
  }
  return combined;
}

export const shownBy = (protocol: AnyProtocol, state: State): State => protocol.inspect?.(state) ?? state;

/** A node's state as `Acting.fields` returned it. */
export class Snapshot implements Observable {
  readonly protocol: AnyProtocol;
  readonly state: State;
  readonly #parts: readonly (readonly [string, { readonly protocol: AnyProtocol; readonly state: State }])[];

  constructor(topology: Topology, node: number, fields: State) {
    const { protocol } = topology;
    const { parts = {} } = protocol;
    this.protocol = protocol;
    this.state = fieldsOf(fields, parts);
    this.#parts = Object.entries(parts)
      .filter(([name]) => topology.runsPart(node, name))
      .map(([name, part]) => [name, { protocol: part, state: fieldsOf(fields, parts, name) }]);
  }

  show(): State {
    return withParts(shownBy(this.protocol, this.state), this.#parts, (part) => shownBy(part.protocol, part.state));
  }

  replicated(): ReturnType<Observable["replicated"]> {
    return replicatedOf(this.protocol, this.state);
  }

  part(part: string): ReturnType<NonNullable<Observable["part"]>> {
    const found = this.#parts.find(([name]) => name === part)?.[1];
    return found && { ...found, replicated: () => replicatedOf(found.protocol, found.state) };
  }
}
