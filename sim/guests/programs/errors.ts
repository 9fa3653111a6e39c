/** A real program cannot be set up, or did something that cannot be simulated. The user can fix it, so it is an input error. */
export class ProgramError extends Error {
  readonly hint: string | undefined;
  /** Where in an `init` file it was caused. `excerpt` is the text of that line. */
  readonly place:
    | { readonly file: string; readonly line: number; readonly column?: number; readonly excerpt?: string }
    | undefined;

  constructor(message: string, hint?: string, place?: ProgramError["place"]) {
    super(message);
    this.hint = hint;
    this.place = place;
  }
}
