/**
 * The role that a node is labelled with. In order of preference, it is the role that the node's state shows, its role
 * in a part (an embedded protocol, such as the controllers' Raft), or its declared role. A span is a stretch of events
 * with one status, role and term.
 */
import { drawnIn } from "../../drawing/drawing.ts";
import { firstAbove } from "../indexing/columns.ts";
import type { Span, Story } from "../narrative/story.ts";

/** Roles that get a thick bar on the timeline. */
export const isLeading = (role: string): boolean => role === "leader" || role === "primary";

export class Roles {
  readonly #partSpans: Story["partSpans"];
  /** By node: the events at which its spans in a part begin. */
  readonly #partStarts: readonly (readonly number[])[];
  /** By node: the role from the protocol's `drawn` or the scenario's `roles`. Empty if neither gives one. */
  readonly #declared: readonly string[];
  /** Only some roles run the part, as controllers do. Whatever else such a node shows as its role does not apply. */
  readonly #isDedicated: boolean;

  constructor({ header, partSpans }: Story) {
    const { first, others, last } = drawnIn(header)?.roles ?? {};
    const { nodes, roles } = header;
    this.#partSpans = partSpans;
    this.#partStarts = partSpans.map((spans) => spans.map(({ from }) => from));
    this.#declared = nodes.map((_, node) => {
      let byPosition = node === nodes.length - 1 ? last : undefined;
      if (node === 0) byPosition = first;
      return roles?.[node] ?? byPosition ?? others ?? "";
    });
    this.#isDedicated = roles !== undefined && partSpans.some(({ length }) => length === 0);
  }

  /** A node's span, with the role and term to display at an event. */
  at(span: Span | undefined, event: number): Span | undefined {
    if (span === undefined) return undefined;
    const { node } = span;
    const inPart = this.#partSpans[node] ?? [];
    if (span.role !== "" && !(this.#isDedicated && inPart.length > 0)) return span;
    const { role = "", term = -1, part = "" } = inPart[firstAbove(this.#partStarts[node] ?? [], event) - 1] ?? {};
    const { roleName: _, ...rest } = span;
    return role === "" ? { ...rest, role: this.#declared[node] ?? "" } : { ...rest, role, term, part };
  }
}
