import { isForbidden } from "../runtime/forbidden.ts";
import { thrownInWords } from "../runtime/thrown.ts";

/** The protocol or scenario cannot be explored. */
export class ExploreError extends Error {
  override readonly name = "ExploreError";
  readonly hint: string | undefined;

  constructor(message: string, hint?: string) {
    super(message);
    this.hint = hint;
  }
}

/** A value cannot be stored in an explored state. */
export class NotPlainData extends TypeError {}

/** Runs protocol code that only the explorer calls, so that its exceptions are not reported as internal errors. */
export function declared<Result>(what: string, call: () => Result): Result {
  try {
    return call();
  } catch (error) {
    if (isForbidden(error) || error instanceof ExploreError) throw error;
    if (error instanceof NotPlainData) throw new ExploreError(`${what} cannot be explored: ${error.message}`);
    throw new ExploreError(`${what} threw ${thrownInWords(error)}`);
  }
}
