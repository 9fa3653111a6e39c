/** What bundled protocols need for records and arrays that grow large. It is not part of the public interface. */
export { freeze } from "../data/freeze.ts";
export { frozenWithEntries, frozenWithTail, itemsOf, keysOf, valuesOf } from "../data/growing.ts";
export type { Entries, Entry } from "../data/growing.ts";
export { listingOf } from "../data/listing.ts";
