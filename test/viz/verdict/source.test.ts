/** What a trace stores for the source pane, and the rows that the pane follows. */
import { expect, test } from "vitest";
import type { DataStep, DataStory } from "../../../sim/explain/data/story.ts";
import { Excerpts } from "../../../sim/services/cause/reruns/excerpts.ts";
import type { StackFrame } from "../../../sim/runtime/marks.ts";
import { dataSequenceOf } from "../../../viz/worker/sequence/of-data.ts";

const numbered = (count: number, word = "line"): string[] =>
  Array.from({ length: count }, (_, at) => `${word} ${at + 1}`);
const own = (line: number, source?: string[]): StackFrame => ({ file: "a.py", line, name: "f", isOwn: true, source });
const library = (name: string): StackFrame => ({ file: "/usr/lib/x.py", line: 1, name, isOwn: false, source: ["x"] });
const rangesOf = ({ list }: Excerpts) => list.map(({ firstLine, lines }) => [firstLine, lines[0], lines.at(-1)]);

test("excerpts have six lines before and ten after a frame, are joined where they touch, and end with the file", () => {
  const source = [...numbered(100), ""];
  expect(rangesOf(new Excerpts([[own(2, source), own(15, source)], [own(98, [...source])]]))).toEqual([
    [1, "line 1", "line 25"],
    [92, "line 92", "line 100"],
  ]);
});

test("two files at one path stay apart, and a frame outside its file has no excerpt", () => {
  const stack = [own(1, numbered(3)), own(1, numbered(3, "other")), own(9, numbered(3)), own(1)];
  const excerpts = new Excerpts([stack]);
  expect(excerpts.list.map(({ lines }) => lines[0])).toEqual(["line 1", "other 1"]);
  expect(excerpts.stackOf(stack).map((frame) => Object(frame).excerpt)).toEqual([0, 1, undefined, undefined]);
});

test("library frames are counted and never quoted, and a minified line or a recursion is cut", () => {
  const stack = [library("send"), library("post"), own(1, ["x".repeat(9_000)]), library("handle"), library("run")];
  const excerpts = new Excerpts([stack]);
  expect(excerpts.stackOf(stack)).toEqual([
    { count: 2, name: "post" },
    { file: "a.py", line: 1, name: "f", excerpt: 0 },
    { count: 2, name: "handle" },
  ]);
  expect(excerpts.list).toEqual([{ file: "a.py", firstLine: 1, lines: [`${"x".repeat(200)}…`] }]);
  const deep = numbered(50).map((_, at) => own(at + 1));
  expect(new Excerpts([deep]).stackOf(deep)).toHaveLength(8);
});

const step = (event: number, text: string, more: object = {}): DataStep =>
  ({
    ...{ type: "exchange", protocol: "sql", client: "api", server: "db", lane: 0, frames: [], weight: 55, text },
    ...{ event, timeNs: event, sentNs: event - 5, order: event, reply: { type: "done" } },
    ...more,
  }) as DataStep;
const storyOf = (steps: DataStep[]): DataStory => ({ items: [], lanes: [{ kind: "request", node: "api" }], steps });

test("a sync is shown among many heavier steps, on a lifeline of the machine's files", () => {
  const writes = numbered(20).map((text, at) => step(10 + at, text));
  const sync = step(5, "fsync log", { protocol: "file", server: "api", weight: 35 });
  const { sequence, lifelines } = dataSequenceOf(storyOf([sync, ...writes]));
  expect(lifelines.map(({ name }) => name)).toEqual(["A on api", "files on api", "db"]);
  expect(sequence[0]).toMatchObject({ label: "fsync log", from: 0, to: 1, step: -1 });
});

test("a wait for a lock is shown on its server, only while a statement of that client is in progress", () => {
  const wait = { client: "api", server: "db", lock: "a row", blockedBy: "worker", statement: "UPDATE t" };
  const waits = [12, 17, 25].map((event) => ({ ...wait, event, timeNs: event }));
  const other = { ...wait, client: "cron", event: 18, timeNs: 18 };
  const { sequence } = dataSequenceOf(storyOf([step(10, "SELECT"), step(20, "UPDATE t")]), undefined, [
    ...waits,
    other,
  ]);
  expect(sequence.map(({ event, from, label }) => [event, from, label])).toEqual([
    [10, 0, "SELECT"],
    [17, 1, "api waits for a row, behind worker"],
    [20, 0, "UPDATE t"],
  ]);
});
