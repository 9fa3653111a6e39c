/** How a write relates to the result of a read. */
import type { Exchange } from "../../../explain/data/exchange.ts";

/**
 * `same`: it stored what the read returned. `other`: it stored something else. `computed`: it changed exactly that row,
 * to a value that the server computed. `unknown`: it may have changed the data in any way.
 */
export type Fit = "same" | "other" | "computed" | "unknown" | "unrelated";

export interface ReadMatcher {
  fitOf(write: Exchange): Fit;
  /** Set if each write adds an element and replaces none, so that a later write does not hide an earlier one. */
  readonly isCollection?: boolean;
}
