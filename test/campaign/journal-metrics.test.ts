import { expect, it } from "vitest";
import { journalLine } from "../../sim/campaign/journal/journal.ts";
import { upgraded } from "../../sim/campaign/journal/stored-outcome.ts";
import { notesOf } from "../../sim/campaign/sweep/notes.ts";

const outcome: any = { index: 0, seed: 1, kind: "pass", covered: [], metrics: { availability: 1 }, qualifiers: {} };
const rewritten = (one: any) => upgraded(JSON.parse(journalLine({ outcome: one, atMs: 0 })).entry.outcome);
const kinds = (one: any) => [...notesOf(one).values()].map(({ kind }) => kind);

it("a run's metrics count as another release's unless this one recorded them, also after a merge", () => {
  const old = upgraded(outcome);
  expect([rewritten(outcome), old, rewritten(old)].map(kinds)).toEqual([[], ["redefined"], ["redefined"]]);
});
