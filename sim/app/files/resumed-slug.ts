/**
 * Lets `--resume` find a journal that an older release wrote. A journal's file is named by a slug, such as
 * `raft-faults`. Before 0.14, a slug kept only ASCII letters and digits, so a scenario with other letters in its name
 * had another slug.
 */
import { JournalError, type JournalHeader } from "../../campaign/journal/journal.ts";
import { slugOf } from "../../text/slug.ts";

/**
 * The slugs that an older release may have used. A slug is the scenario's, followed by a mutant or a stage. It does not
 * show where the scenario's part ends, so each split is tried. That part became `scenario` if nothing was left of it.
 */
function olderSlugs(slug: string): string[] {
  const words = slug.split("-");
  const ascii = (parts: readonly string[]): string => slugOf(parts.join("-").replace(/[^a-z0-9]/g, "-"));
  const older = words.map((_, at) => [ascii(words.slice(0, at + 1)), ...words.slice(at + 1)].join("-"));
  return [...new Set(older)].filter((olderSlug) => olderSlug !== slug);
}

const lastPart = (path: string): string | undefined => path.split(/[\\/]/).at(-1);

/**
 * The slug of the journal that `--resume` continues. Several scenarios shared an older name, so its file must
 * match.
 */
export function resumedSlug(slug: string, file: string, headerOf: (slug: string) => JournalHeader | undefined): string {
  const older = olderSlugs(slug);
  try {
    if (older.length === 0 || headerOf(slug) !== undefined) return slug;
    return older.find((olderSlug) => lastPart(headerOf(olderSlug)?.plan.file ?? "") === lastPart(file)) ?? slug;
  } catch (error) {
    // The campaign reports the damage later, when it opens the journal.
    if (error instanceof JournalError) return slug;
    throw error;
  }
}
