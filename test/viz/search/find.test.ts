// @module-tag core
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { describeEvent } from "../../../sim/explain/event.ts";
import { readTrace } from "../../../sim/trace/decode.ts";
import type { TraceEvent } from "../../../sim/trace/event.ts";
import { Bits } from "../../../viz/find/bits.ts";
import { Bookmarks, MOST_BOOKMARKS } from "../../../viz/find/bookmarks.ts";
import { readQuery, type Vocabulary, type Word } from "../../../viz/find/query.ts";
import { Search } from "../../../viz/find/search.ts";
import { suggestionsFor } from "../../../viz/find/suggest.ts";
import { targetOf } from "../../../viz/find/target.ts";
import { openSynthetic, syntheticTrace } from "../open.ts";

const whole = (...values: string[]) => ({ values, isWhole: true });
const vocabulary: Vocabulary = {
  node: whole("n1", "n2", "c1"),
  from: whole("n1", "n2", "c1"),
  to: whole("n1", "n2", "c1"),
  kind: whole("send", "deliver", "drop"),
  type: whole("AppendEntries", "AppendEntriesReply", "RequestVote"),
  term: whole("1", "2"),
  key: { values: ["k1"], isWhole: false },
};
const word = (field: Word["field"], values: readonly string[], isNot = false): Word => ({ field, values, isNot });

describe("the words of a filter", () => {
  test("read as fields, several values, text in quotes and what is not to be", () => {
    expect(readQuery('node:n1,n2 -kind:drop type:requestvote "term 3" key:k9', vocabulary)).toEqual({
      type: "query",
      words: [
        word("node", ["n1", "n2"]),
        word("kind", ["drop"], true),
        word("type", ["RequestVote"]),
        word("text", ["term 3"]),
        word("key", ["k9"]),
      ],
    });
  });

  test("a wrong one is told with what there is, but not while it may still become a right one", () => {
    expect(readQuery("node:n9", vocabulary)).toEqual({
      type: "wrong",
      message: "No event in this run matches “node:n9”. Valid values: n1, n2, c1",
    });
    expect(readQuery("nod:n1", vocabulary)).toMatchObject({
      type: "wrong",
      message: expect.stringMatching(/^Unknown filter “nod:”\. Use node: from: to:/),
    });
    expect(["node:", "node:n", "type:append", "node:n1,"].map((text) => readQuery(text, vocabulary).type)).toEqual([
      "unfinished",
      "unfinished",
      "unfinished",
      "unfinished",
    ]);
    expect(readQuery("node:n kind:drop", vocabulary).type).toBe("wrong");
    // Text, once it can no longer become the name of a field.
    expect(["no", "no ", "not"].map((text) => readQuery(text, vocabulary).type)).toEqual([
      "unfinished",
      "query",
      "query",
    ]);
  });

  test("are completed from what the run has, wherever the caret stands", () => {
    expect(suggestionsFor("type:app", 8, vocabulary).map((one) => one.text)).toEqual([
      "type:AppendEntries ",
      "type:AppendEntriesReply ",
    ]);
    expect(suggestionsFor("node:n1, kind:drop", 8, vocabulary).map((one) => one.text)).toEqual([
      "node:n1,n2 kind:drop",
      "node:n1,c1 kind:drop",
    ]);
    expect(suggestionsFor("req", 3, vocabulary).map((one) => one.word)).toEqual(["type:RequestVote"]);
    expect(suggestionsFor("", 0, vocabulary)).toHaveLength(7);
  });

  test("no text makes the reader throw, and each suggestion says something that is understood or only begun", () => {
    fc.assert(
      fc.property(
        fc.string({ unit: fc.constantFrom("node:", "key:", "n1", "k", '"', " ", ",", "-", ":", "é", "<b>") }),
        (text) => {
          readQuery(text, vocabulary);
          for (const one of suggestionsFor(text, text.length, vocabulary))
            expect(one.text.slice(0, one.caret)).toContain(one.word);
        },
      ),
      { seed: 21 },
    );
  });
});

test("an event is gone to by its number, a time by its units, and anything else is a filter", () => {
  expect(["#4112", "# 4,112", "7.3s", "1m30s", "412 ms", "3.389825364s", "150µs"].map(targetOf)).toEqual([
    { event: 4112 },
    { event: 4112 },
    { timeNs: 7_300_000_000, precisionNs: 1e8 },
    { timeNs: 90_000_000_000, precisionNs: 1e9 },
    { timeNs: 412_000_000, precisionNs: 1e6 },
    { timeNs: 3_389_825_364, precisionNs: 1 },
    { timeNs: 150_000, precisionNs: 1e3 },
  ]);
  expect(["4112", "7.3", "n1", "", "#", "s", "kind:drop"].map(targetOf)).toEqual(
    Array.from({ length: 7 }, () => undefined),
  );
});

test("bits find the nearest member in both directions, as a sorted list does", () => {
  fc.assert(
    fc.property(fc.uniqueArray(fc.nat({ max: 200 })), fc.nat({ max: 200 }), (members, at) => {
      const bits = new Bits(201);
      for (const one of members) bits.add(one);
      const sorted = [...members].sort((a, b) => a - b);
      expect([bits.has(at), bits.next(at), bits.previous(at)]).toEqual([
        members.includes(at),
        sorted.find((one) => one >= at) ?? -1,
        sorted.findLast((one) => one <= at) ?? -1,
      ]);
    }),
    { seed: 22 },
  );
});

describe("a search through a run", () => {
  const { events, run } = openSynthetic(6_000);
  const trace = readTrace(syntheticTrace(6_000));
  const { header } = trace;

  function found(words: readonly Word[], neighbours = 0): { matches: number[]; shown: number[]; search: Search } {
    const search = new Search(1, { words, neighbours }, trace, {});
    const [matches, shown]: [number[], number[]] = [[], []];
    for (let share = 0; share < 1;) {
      const piece = search.next();
      matches.push(...piece.matches);
      shown.push(...piece.matches, ...piece.neighbours);
      share = piece.share;
    }
    return { matches, shown: shown.sort((a, b) => a - b), search };
  }
  const numbersOf = (fits: (event: TraceEvent) => boolean): number[] => events.filter(fits).map(({ id }) => id);

  test("finds what each word says, all of them together, and what is not to be", () => {
    const node = header.nodes[1] as string;
    expect(found([word("node", [node]), word("kind", ["drop", "timer"])]).matches).toEqual(
      numbersOf((event) => event.node === 1 && (event.kind === "drop" || event.kind === "timer")),
    );
    expect(found([word("from", [node]), word("kind", ["deliver"])]).matches).toEqual(
      numbersOf((event) => event.kind === "deliver" && event.peer === 1),
    );
    expect(found([word("text", ["Emits"]), word("node", [node], true)]).matches).toEqual(
      numbersOf((event) => event.node !== 1 && describeEvent(event, header).toLowerCase().includes("emits")),
    );
  });

  test("finds what an operation on a key led to", () => {
    const { key } = events.find(({ kind }) => kind === "invoke")!;
    const operations = new Set(
      events.filter((event) => event.kind === "invoke" && event.key === key).map(({ operation }) => operation),
    );
    expect(found([word("key", [key])]).matches).toEqual(numbersOf(({ operation }) => operations.has(operation)));
  });

  test("keeps as many neighbours as are asked for, and knows where everything stands", () => {
    const { matches, shown, search } = found([word("kind", ["drop"])], 2);
    const near = new Set(
      matches
        .flatMap((event) => [-2, -1, 0, 1, 2].map((by) => event + by))
        .filter((event) => event >= 0 && event < run.count),
    );
    expect(shown).toEqual([...near].sort((a, b) => a - b));
    const { marks } = search.marks(0, run.count);
    expect([...marks!.event]).toEqual(shown);
    const at = marks!.event.indexOf(matches[0]!);
    expect([marks!.node[at], marks!.other[at]]).toEqual([events[matches[0]!]!.node, events[matches[0]!]!.cause]);
  });
});

test("bookmarks stand in order, and there are as many as an address can hold", () => {
  const bookmarks = new Bookmarks();
  for (const event of [30, 10, 20]) bookmarks.put(event, ` note ${event} `);
  bookmarks.remove(20);
  expect([bookmarks.list, bookmarks.from(10, 1), bookmarks.from(10, -1)]).toEqual([
    [
      { event: 10, note: "note 10" },
      { event: 30, note: "note 30" },
    ],
    30,
    -1,
  ]);
  for (let event = 100; event < 100 + MOST_BOOKMARKS; event += 1) bookmarks.put(event, "");
  expect([bookmarks.list.length, bookmarks.put(99, ""), bookmarks.put(100, "again")]).toEqual([
    MOST_BOOKMARKS,
    false,
    true,
  ]);
});
