// @module-tag core
/** Expected anomalies follow jepsen.tests.kafka, apart from the differences that the checkers' README lists. */
import { describe, expect, test } from "vitest";
import { check, readHistory, type Verdict, verifyMessages } from "../../../sim/check/index.ts";
import { defineProtocol, run } from "../../../sim/index.ts";

const pair = (process: number, f: string, asked: string, returned = asked, type = "ok"): string[] => [
  `{:process ${process}, :type :invoke, :f :${f}, :value ${asked}}`,
  `{:process ${process}, :type :${type}, :f :${f}, :value ${returned}}`,
];
const send = (offset: number | "nil", value: string, key = "x"): string[] =>
  pair(0, "send", `[[:send ${key} ${value}]]`, `[[:send ${key} [${offset} ${value}]]]`);
const poll = (messages = "", process = 1): string[] => pair(process, "poll", "[[:poll]]", `[[:poll {${messages}}]]`);
const [a, b, c] = [send(0, "a"), send(1, "b"), send(2, "c")];
const [assign, subscribe] = [pair(1, "assign", "[x]"), pair(1, "subscribe", "[x]")];

function verdictOf(...lines: readonly string[][]): Verdict {
  const { operations = [] } = readHistory(lines.flat().join("\n"), { keep: "operations" });
  const verdict = check(operations, { model: "kafka" });
  expect(verifyMessages(verdict, operations).outcome).not.toBe("wrong");
  return verdict;
}

const outcome = ({ verdict, anomalies }: Pick<Verdict, "verdict" | "anomalies">): string =>
  anomalies?.join() ?? verdict;

describe("a Jepsen history", () => {
  const twoPolls = (extra: string): string[] =>
    pair(1, "txn", "[[:poll] [:poll]]", `[[:poll {x [[0 a] [1 b]]}] [:poll {x [[0 a]]}]]${extra}`);
  const crossed = [
    pair(2, "txn", "[[:send x a] [:poll]]", "[[:send x [0 a]] [:poll {y [[0 b]]}]]"),
    pair(3, "txn", "[[:send y b] [:poll]]", "[[:send y [0 b]] [:poll {x [[0 a]]}]]"),
  ];
  const torn = pair(2, "txn", "[[:send x a] [:send y b]]", "nil", "info");

  test.each<[string, string[][], string]>([
    ["everything was polled", [a, b, assign, poll("x [[0 a] [1 b]]")], "pass"],
    ["a final read ends before the tail", [a, b, assign, poll("x [[0 a]]"), poll()], "unseen"],
    ["a final read finds nothing", [a, assign, poll()], "unseen"],
    ["a message without an offset is never found", [send("nil", "a"), assign, poll()], "unseen"],
    ["the consumer stops while batches still come", [a, b, assign, poll("x [[0 a]]")], "unknown"],
    ["an empty poll is followed by more messages", [a, b, assign, poll(), poll("x [[0 a]]")], "unknown"],
    ["the empty poll comes before the send", [a, assign, poll("x [[0 a]]"), poll(), b], "unknown"],
    ["the consumer has another partition", [a, pair(1, "assign", "[y]"), poll()], "unknown"],
    ["the subscriber may not own the partition", [a, subscribe, poll()], "unknown"],
    ["no send is acknowledged", [pair(0, "send", "[[:send x a]]", "nil", "info"), poll()], "unknown"],
    ["a subscriber's poll goes backwards", [a, b, subscribe, poll("x [[1 b] [0 a]]")], "int-nonmonotonic-poll"],
    ["a poll repeats a message", [a, poll("x [[0 a] [0 a]]")], "int-nonmonotonic-poll"],
    ["a poll skips a message", [a, b, c, subscribe, poll("x [[1 b]]", 2), poll("x [[0 a] [2 c]]")], "int-poll-skip"],
    ["a transaction's second poll goes backwards", [a, b, subscribe, twoPolls("")], "int-nonmonotonic-poll"],
    ["it does so after a rebalance", [a, b, subscribe, twoPolls(", :rebalance-log [{:keys [x]}]")], "pass"],
    [
      "polls show that sends were reordered",
      [send("nil", "a"), send("nil", "b"), poll("x [[0 b] [1 a]]")],
      "nonmonotonic-send",
    ],
    [
      "a transaction's sends are reordered",
      [pair(0, "txn", "[[:send x a] [:send x b]]", "[[:send x [1 a]] [:send x [0 b]]]")],
      "int-nonmonotonic-send",
    ],
    [
      "a transaction polls its own message",
      [pair(0, "txn", "[[:send x a] [:poll]]", "[[:send x [0 a]] [:poll {x [[0 a]]}]]")],
      "precommitted-read",
    ],
    ["a message is polled before it is sent", [poll("x [[0 a]]"), a], "G1c-realtime"],
    ["concurrent transactions poll each other", [0, 1].map((end) => crossed.flatMap((one) => one[end] ?? [])), "G1c"],
    [
      "half of an indeterminate transaction is polled",
      [torn, pair(1, "assign", "[x y]"), poll("x [[0 a]]"), poll()],
      "unseen",
    ],
  ])("%s", (_, lines, expected) => expect(outcome(verdictOf(...lines))).toBe(expected));

  test("counts the lost messages and names the first", () => {
    expect(verdictOf(a, b, c, assign, poll("x [[0 a]]"), poll()).detail).toBe(
      `unseen: 2 messages were lost: client 0's send (event 4) put "b" at offset 1 of x, but it was never polled, although the final read, client 1's poll (event 12), reached the end of the log`,
    );
  });
});

describe("a protocol's log", () => {
  type Pairs = [offset: number, value: unknown][];

  /** c1 sends three messages, and c2 polls after each of the first `polls`. */
  function delivered(reply: (pairs: Pairs, client: string) => unknown, polls: number, hasFinal = true) {
    const protocol = defineProtocol<{ log: unknown[] }, any>({
      name: "log",
      model: "kafka",
      boot: () => ({ log: [] }),
      onMessage: {},
      onRequest: {
        send(state, request, ctx) {
          state.log = [...state.log, request.value];
          ctx.reply(request, { type: "ok", value: state.log.length + 9 });
        },
        poll(state, request, ctx) {
          const pairs: Pairs = state.log.map((value, at) => [at + 10, value]);
          ctx.reply(request, { type: "ok", value: reply(pairs, request.client) as any });
        },
      },
    });
    const script = [1, 2, 3].flatMap((nth) => [
      { at: `${nth}00ms`, client: "c1", send: "k1" },
      ...(nth <= polls ? [{ at: `${nth}50ms`, client: "c2", poll: "k1" }] : []),
    ]);
    const workload = { clients: 2, script, ...(hasFinal && { final: { after: "1s" } }) };
    const { history } = run({ version: 1, protocol, nodes: 1, duration: hasFinal ? "5s" : "1s", workload, expect: {} });
    return check(history);
  }
  const atEnd = (change: (pairs: Pairs) => Pairs) => (pairs: Pairs, client: string) =>
    client === "c2" ? pairs : change(pairs);

  test("passes if the final read returns everything, and is unknown without one", () => {
    expect([true, false].map((hasFinal) => delivered((pairs) => pairs, 2, hasFinal).verdict)).toEqual([
      "pass",
      "unknown",
    ]);
  });

  test("has lost what the final read lacks, even if it was polled earlier, unless only a prefix has expired", () => {
    const withoutTail = atEnd((pairs) => pairs.slice(0, 2));
    const changes = [
      delivered(withoutTail, 2),
      delivered(withoutTail, 3),
      delivered(
        atEnd(() => []),
        3,
      ),
    ];
    expect(changes.map(outcome)).toEqual(["unseen", "unseen", "unseen"]);
    expect(
      outcome(
        delivered(
          atEnd((pairs) => pairs.slice(1)),
          3,
        ),
      ),
    ).toBe("pass");
  });

  test("must return increasing offsets", () => {
    expect(outcome(delivered((pairs) => pairs.toReversed(), 2))).toBe("int-nonmonotonic-poll");
  });

  test("a poll of the wrong shape is reported with the shape expected and the value returned", () => {
    expect(() => delivered(() => ({ k1: 7 }), 1)).toThrow(
      'poll must return a list of [offset, value] pairs with integer offsets, such as [[0, "a"], [1, "b"]], but it returned {"k1":7}',
    );
  });
});
