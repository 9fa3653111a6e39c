/** What a protocol declares for the fault `twin`, which runs a second instance of a node under the same identity. */
import type { SwarmSetup } from "../swarm.ts";

export interface Twins<Message = any, Options = any> {
  /** How many nodes may have a twin. Hunts generate at most this many. Default: none. */
  tolerated?(setup: SwarmSetup<Options>): number;
  /**
   * What a message commits its sender to, as plain data by subject: `{ "vote in term 3": "n2" }`. Two instances
   * equivocate when they give different values for one subject.
   */
  claims?(message: Message, to: string): { readonly [subject: string]: unknown } | undefined;
}

/** The name of a node's second instance in scenarios and reports. Protocols never see it. */
export const twinOf = (node: string): string => `${node}-twin`;
