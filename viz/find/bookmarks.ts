/** Events that the user has bookmarked, each with a note. They are stored in the URL. */
import { nextOf, previousOf } from "../model/indexing/effects.ts";

export interface Bookmark {
  readonly event: number;
  /** Arbitrary text from the user, never to be treated as markup. */
  readonly note: string;
}

/** Keeps the URL short enough for an email. */
export const MOST_BOOKMARKS = 40;
export const LONGEST_NOTE = 140;

export class Bookmarks {
  /** In order of time. */
  list: readonly Bookmark[] = [];

  at(event: number): Bookmark | undefined {
    return this.list.find((bookmark) => bookmark.event === event);
  }

  /** Adds or replaces a bookmark. Returns false if there are too many. */
  put(event: number, note: string): boolean {
    const others = this.list.filter((bookmark) => bookmark.event !== event);
    if (others.length >= MOST_BOOKMARKS) return false;
    this.list = [...others, { event, note: note.trim().slice(0, LONGEST_NOTE) }].sort((a, b) => a.event - b.event);
    return true;
  }

  remove(event: number): void {
    this.list = this.list.filter((bookmark) => bookmark.event !== event);
  }

  /** The bookmarked event after or before an event, or -1. */
  from(event: number, by: 1 | -1): number {
    const events = this.list.map((bookmark) => bookmark.event);
    return by > 0 ? nextOf(events, event) : previousOf(events, event);
  }
}
