/** A hunt with nothing to check is unknown. This invariant lets one pass whose protocol can fail only by throwing. */
export const HOLDS = {
  name: "holds",
  summary: "Always holds.",
  begin: () => null,
  onChange() {},
  mayNeverFail: true,
} as any;

/** The same, as a field in the source of a module. */
export const INVARIANT_THAT_HOLDS =
  'invariants: [{ name: "holds", summary: "Always holds.", begin: () => null, onChange() {}, mayNeverFail: true }],';
