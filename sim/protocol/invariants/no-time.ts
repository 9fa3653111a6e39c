/** Ends the evaluation of an invariant that reads the time in a host that has none, such as the explorer. */

/** Registered, because a user's module may import another copy of the library. */
const NO_TIME = Symbol.for("splitbrain.noTime");

/** `View.time` in such a host. The host catches the exception, and reports that it skipped the invariant. */
export function noTime(): never {
  throw NO_TIME;
}

export const isNoTime = (thrown: unknown): boolean => thrown === NO_TIME;
