/** Before 0.14, the name of a journal kept only ASCII letters and digits. */
import { JournalError, type JournalHeader } from "../../campaign/journal/journal.ts";
import { slugOf } from "../../text/slug.ts";

/** A slug is the scenario's, followed by a mutant or a stage. Only the first part became `scenario` if it was empty. */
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
