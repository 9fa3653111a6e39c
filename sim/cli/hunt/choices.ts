/** What a hunt's standard output may be for. */
export const reporters = ["text", "json", "junit", "github"] as const;
export type Reporter = (typeof reporters)[number];

/** Whether the value of `--mutant` selects several mutants, each with a hunt of its own. */
export const isMutantSelection = (text = ""): boolean => text === "all" || text === "own" || text.includes(",");
