/** Three mistakes that the author of hermes.ts really made. Each lists the texts to replace in that file. */
export const mistakes: { readonly [name: string]: readonly (readonly [correct: string, wrong: string])[] } = {
  // Sending freezes the record, so the donor's next write throws.
  "sends a live record": [["store: { ...state.store } }", "store: state.store }"]],
  // A retried write takes effect twice.
  "lets clients retry": [
    ["client: { retries: false },", ""],
    ['without: ["retries", "hedging"],', ""],
  ],
  // A donor restarts in the old epoch, and acknowledges a write that the new replica never gets.
  "does not persist its epoch": [["if (isNew) ctx.persist();", ""]],
};
