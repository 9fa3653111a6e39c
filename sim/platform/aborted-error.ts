/** A run exceeded its budget, so the command has no result: exit code 3, as for any unknown verdict. */
export class AbortedError extends Error {
  override readonly name = "AbortedError";
}
