/** What a protocol shows of its logs, so that `writes.lost` can look for acknowledged writes. */
import type { Value } from "../../protocol.ts";

export interface LoggedWrite {
  readonly key: string;
  readonly value: Value;
  /** The name of its log in {@link Epochs}, if a node has several. */
  readonly log?: string;
}

/** By the name of the log. A protocol with one log names it "". */
export interface Epochs {
  readonly [log: string]: { readonly epoch: number; readonly leads: boolean };
}
