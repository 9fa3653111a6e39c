import type { HistoryData } from "./data.ts";

/** A history's verdict in a few words, such as `fail: not linearizable`. The first fact is the level that was checked. */
export function verdictText({ verdict, facts: [level = ""] }: Pick<HistoryData, "verdict" | "facts">): string {
  switch (verdict) {
    case "pass":
      return `pass: ${level}`;
    case "fail":
      // Other levels have nouns as names, such as `snapshotIsolation`.
      return level.endsWith("izable") ? `fail: not ${level}` : `fail: violates ${level}`;
    case "unknown":
      return `unknown: ${level} is undecided`;
  }
}
