import { expect, test } from "vitest";
import { familyOf } from "../../../viz/model/layout/palette.ts";
import { mergeParts } from "../../../viz/model/narrative/partTurns.ts";
import type { Span } from "../../../viz/model/narrative/story.ts";

const span = (part: string, role: string, from: number, until: number): Span => ({
  node: 0,
  status: "up",
  term: 1,
  part,
  role,
  from,
  until,
});

test("a node that runs several parts is labelled with the one that it leads", () => {
  const first = [span("shard-1", "follower", 0, 100)];
  const second = [
    span("shard-2", "follower", 0, 20),
    span("shard-2", "leader", 20, 60),
    span("shard-2", "follower", 60, 100),
  ];
  expect(mergeParts([first, second])).toEqual([
    span("shard-1", "follower", 0, 20),
    second[1],
    span("shard-1", "follower", 60, 100),
  ]);
});

test("the instances of a part share one colour for each kind of message", () => {
  expect(["shard-1/AppendEntries", "shard-12/AppendEntriesReply"].map(familyOf)).toEqual([
    "shard/AppendEntries",
    "shard/AppendEntries",
  ]);
});
