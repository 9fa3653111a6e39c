/** A server cannot be set up, or stopped following the simulation. The user can fix it, so it is an input error. */
export class ServerError extends Error {
  readonly hint: string | undefined;
  /** The line of an `init` file that caused it. */
  readonly place: { readonly file: string; readonly line: number } | undefined;

  constructor(message: string, hint?: string, place?: ServerError["place"]) {
    super(message);
    this.hint = hint;
    this.place = place;
  }
}
