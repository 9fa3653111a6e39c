/** What a protocol's `twins` must be. */
export const twinsField = {
  check: (value: unknown): boolean =>
    typeof value === "object" &&
    value !== null &&
    Object.entries(value).every(([key, field]) => ["tolerated", "claims"].includes(key) && typeof field === "function"),
  must: "an object with the functions `tolerated`, `claims` or both",
};
