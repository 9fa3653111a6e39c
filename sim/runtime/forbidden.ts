/** Thrown where a protocol does what it must not during a run: it reaches for the machine's clock, randomness or I/O, or goes on after it has returned. */
export class ForbiddenError extends Error {
  /** What was called: `Date.now`. */
  readonly what: string;
  /** What to do instead. */
  readonly cure: string;
  /** Whose code it was, where that is known: `onRequest.write`. */
  handler: string | undefined;

  constructor(what: string, cure: string) {
    super(`${what} is not allowed during a run: ${cure}`);
    this.name = "ForbiddenError";
    this.what = what;
    this.cure = cure;
  }

  /** The same, now that it is known whose code it was. */
  in(handler: string): this {
    if (this.handler === undefined) this.message += ` (in ${handler})`;
    this.handler ??= handler;
    return this;
  }
}

/** A bug of ours in code that a handler called. It ends the run in the same way, and is not blamed on the handler. */
export class InternalError extends ForbiddenError {
  constructor(message: string) {
    super(message, "");
    this.name = "InternalError";
    this.message = message;
    this.handler = "";
  }
}

/** A mistake in the user's code that shows only during a run. `what` is a whole clause. */
export class MisuseError extends ForbiddenError {
  constructor(problem: string, hint: string) {
    super(problem, hint);
    this.name = "MisuseError";
    this.message = `${problem}. ${hint}`;
    this.handler = "";
  }
}

export function isForbidden(error: unknown): error is ForbiddenError {
  return error instanceof ForbiddenError;
}

/** What a promise is called in messages. */
export const PROMISE = "a promise (async, await, .then)";
export const AT_ONCE = "handlers are synchronous; for later work, use ctx.setTimer with onTimer, or send a message";

/** What a handler has returned. Throws a ForbiddenError where that is a promise: nobody waits for it. */
export function atOnce<Result>(result: Result): Result {
  if (typeof result !== "object" || result === null || typeof (result as { readonly then?: unknown }).then !== "function") return result;
  throw new ForbiddenError(PROMISE, AT_ONCE);
}
