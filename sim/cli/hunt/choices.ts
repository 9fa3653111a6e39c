/** What a hunt's standard output may be for. */
export const reporters = ["text", "json", "junit", "github"] as const;
export type Reporter = (typeof reporters)[number];

/** Both are accepted and mean the same: guided search found bugs no faster. */
export const searches = ["plain", "guided"] as const;

/** Whether the value of `--mutant` selects several mutants, each with a hunt of its own. */
export const isMutantSelection = (text = ""): boolean => text === "all" || text === "own" || text.includes(",");
