/** Whether an event is what the scenario's title is about. */

/** The first letters of each longer word, so that `snapshots` matches `snapshot.installed`. */
export function stemsOf(text: string): Set<string> {
  const words = text.split(/[^\p{L}]+|(?=\p{Lu})/u).filter(({ length }) => length >= 4);
  return new Set(
    words.map((word) =>
      word
        .toLowerCase()
        .slice(0, word.length > 5 ? 5 : 4)
        .replace(/[se]$/, ""),
    ),
  );
}

/** Most titles and most sentences have these. */
const COMMON = stemsOf(
  "leader follower node nodes with from write writes commits primary that which when than after before replica another",
);

/** How many words of the topic a text has. */
export const overlapOf = (text: string, topic: ReadonlySet<string>): number =>
  [...stemsOf(text)].filter((stem) => topic.has(stem) && !COMMON.has(stem)).length;

export const isOnTopic = (text: string, topic: ReadonlySet<string>): boolean => overlapOf(text, topic) > 0;

/** Words and identifiers such as `k1/0000048`. */
export const tokensOf = (text: string): string[] => text.match(/[\p{L}\p{N}]+(?:[-_/.:][\p{L}\p{N}]+)*/gu) ?? [];
