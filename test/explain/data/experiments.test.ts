/** A match gets its name from two reruns, and from nothing else. */
import { expect, test } from "vitest";
import type { Change, Rerun } from "../../../sim/explain/data/experiments.ts";
import { storyLines } from "../../../sim/explain/data/report.ts";
import { storyOf } from "../../../sim/explain/data/story.ts";
import { rows, Script } from "./recording.ts";

function raceWith(outcomes: readonly ReturnType<Rerun>[] | undefined) {
  const s = new Script();
  const works = [s.work(), s.work()];
  const reads = works.map((work) => s.sql(work, "SELECT n FROM stock WHERE id = 1", rows("n", "9")));
  const writes = works.map((work) => s.sql(work, "UPDATE stock SET n = 8 WHERE id = 1"));
  const unrelated = s.sql(s.work("call"), "INSERT INTO visits VALUES (1)");
  const changes: Change[] = [];
  const rerun: Rerun | undefined = outcomes && ((change) => outcomes[changes.push(change) - 1]!);
  const story = storyOf(...s.failure("wrong", (check) => s.sql(check, "SELECT n FROM stock", rows("n", "8"))), rerun)!;
  return { story, changes, reads, writes, unrelated, text: storyLines(story).join("\n") };
}

test("the second request waits for the first, and the control delays an unrelated call as much", () => {
  const { story, changes, reads, writes, unrelated } = raceWith(["passed", "same"]);
  const [trial, control] = changes as [Change, Change];
  expect([story.pattern, changes.length]).toEqual(["lost-update", 2]);
  expect([trial.hold!.event, control.hold!.event]).toEqual([reads[1]!.sent.event, unrelated.sent.event]);
  expect(trial.hold!.untilNs).toBeGreaterThan(writes[0]!.received!.timeNs);
  expect(control.hold!.untilNs - unrelated.sent.timeNs).toBe(trial.hold!.untilNs - reads[1]!.sent.timeNs);
});

test.each([
  ["there is no rerun", undefined],
  ["the rerun fails", ["same"]],
  ["the rerun fails in another way", ["other"]],
  ["the rerun has no verdict", ["unknown"]],
  ["any delay makes it pass", ["passed", "passed"]],
  ["the control has no verdict", ["passed", "unknown"]],
] as const)("the steps have no name and no advice if %s", (_, outcomes) => {
  const { story, text } = raceWith(outcomes);
  expect([story.pattern, story.experiment]).toEqual([undefined, undefined]);
  expect(text).not.toMatch(/Lost update|Usual fix|rerun/);
  expect(text.match(/UPDATE stock/g)).toHaveLength(2);
});
