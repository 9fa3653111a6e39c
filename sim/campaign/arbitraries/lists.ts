/** A test may list the values to choose from, or give one value as a scenario would. */
import type { AnyProtocol, WrittenInvariant } from "../../protocol.ts";
import { shapesOf } from "../swarm/written-options.ts";
import type { ScenariosOptions } from "./scenarios.ts";
import { synonymsOf } from "../../scenario/protocol/synonyms.ts";

export interface WrittenOptions extends Omit<ScenariosOptions, "nodes" | "options"> {
  /** As in a scenario, such as `5` or `{ eu: 3, us: 2 }`, or a list of sizes. Default: as in a hunt of the protocol. */
  readonly nodes?: number | readonly number[] | readonly string[] | { readonly [zone: string]: unknown };
  /** For each option, a value as in a scenario, or a list of values: `{ reads: "lease", preVote: [false, true] }`. */
  readonly options?: { readonly [option: string]: unknown };
}

export interface ListedOptions extends Omit<ScenariosOptions, "nodes"> {
  readonly nodes?: readonly (number | object)[];
}

export function withLists(protocol: AnyProtocol, { nodes, options = {}, ...others }: WrittenOptions): ListedOptions {
  const shapes = shapesOf(protocol);
  const synonyms = new Map(Object.entries(synonymsOf(protocol)));
  const listed = Object.entries(options).map(([written, value]) => {
    const name = synonyms.get(written) ?? written;
    const isChoice = Array.isArray(value) && (shapes[name]?.type !== "list" || value.some(Array.isArray));
    return [name, isChoice ? value : [value]];
  });
  const areSizes = Array.isArray(nodes) && typeof nodes[0] !== "string";
  return {
    ...others,
    options: Object.fromEntries(listed),
    ...(nodes !== undefined && { nodes: areSizes ? nodes : [nodes] }),
  };
}

/** The options of a public function, whose invariants may lack `begin`. */
export type WithWrittenInvariants<Options> = Omit<Options, "invariants"> & {
  /** Your own invariants, which each scenario checks in addition to the protocol's. */
  readonly invariants?: readonly WrittenInvariant[];
};
