/** A point in a run: an event by its number, or a virtual time. */
export type Moment = { readonly event: number } | { readonly timeNs: number };
