/** Where `keep` puts failure files, and where `regressions` and the generated workflow look for them. */
export const KEPT_FOLDER = "regressions";
