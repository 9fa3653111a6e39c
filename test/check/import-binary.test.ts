import { describe, expect, test } from "vitest";
import { check, type HistoryEvent, readHistory, together } from "../../sim/check/index.ts";
import { big, cobraRead, cobraTransaction, cobraWrite, dbcopEvent, dbcopHistory, dbcopTransaction, INITIAL, NONE } from "./binary.ts";
import { problems } from "./problems.ts";

/** What each transaction did, and how it ended. */
function ends(history: readonly HistoryEvent[]): unknown[] {
  return history.filter(({ type }) => type !== "invoke").map(({ process, type, value }) => [process, type, value]);
}

describe("dbcop's bincode", () => {
  test("sessions of transactions; what the database refused did not happen, and 0 that nobody wrote is what was there before", () => {
    const first = [dbcopTransaction([dbcopEvent(true, 1, 5), dbcopEvent(false, 2, 0)]), dbcopTransaction([dbcopEvent(true, 1, 6), dbcopEvent(true, 3, 7, false)], false)];
    const { history, format, model, hasRealTime } = readHistory(dbcopHistory([first, [], [dbcopTransaction([dbcopEvent(false, 1, 5)])]]));
    expect([format, model, hasRealTime]).toEqual(["dbcop-bincode", "rw-register", false]);
    expect(ends(history)).toEqual([[0, "ok", [["w", "1", 5], ["r", "2", null]]], [0, "fail", [["w", "1", 6]]], [1, "ok", [["r", "1", 5]]]]);
  });

  test("a lost update (galera's, in PolySI's collection, in spirit) is no snapshot isolation, and has a prefix", () => {
    const update = (value: number): string[] => [dbcopTransaction([dbcopEvent(false, 1, 4), dbcopEvent(true, 1, value)])];
    const { history, hasRealTime } = readHistory(dbcopHistory([[dbcopTransaction([dbcopEvent(true, 1, 4)])], update(5), update(10)]));
    const verdict = (consistency: string): string => check(history, { model: "rw-register", consistency, hasRealTime }).verdict;
    expect([verdict("prefixConsistent"), verdict("snapshotIsolation")]).toEqual(["pass", "fail"]);
  });

  test("numbers that JavaScript cannot hold are their digits", () => {
    const most = 2n ** 64n - 1n;
    const { history } = readHistory(dbcopHistory([[dbcopTransaction([dbcopEvent(true, most, 2n ** 53n), dbcopEvent(true, 2n ** 53n - 1n, 2n ** 32n)])]]));
    expect(ends(history)).toEqual([[0, "ok", [["w", "18446744073709551615", 9007199254740992n], ["w", "9007199254740991", 4294967296]]]]);
  });

  test("what is cut off, or is no flag, or counts more than there is room for, is told at its byte", () => {
    const whole = dbcopHistory([[dbcopTransaction([dbcopEvent(true, 1, 5)])]]);
    const begin = whole.length - 8 - 8 - 8 - 18 - 1;
    expect(problems(whole.slice(0, -1))).toEqual([`1:${whole.length} unexpected end of file: expected the transaction's success flag (0 or 1) (at byte ${whole.length - 1})`]);
    expect(problems(whole.slice(0, begin + 24) + "\u0002" + whole.slice(begin + 25))).toEqual([`1:${begin + 25} expected the event's write flag (0 or 1) (at byte ${begin + 24})`]);
    expect(problems(`${whole}\0`)).toEqual([`1:${whole.length + 1} unexpected data after the last session (at byte ${whole.length})`]);
    expect(problems(whole.slice(0, begin) + "\u0009\0\0\0\0\0\0\0" + whole.slice(begin + 8))).toEqual([`1:${begin + 1} expected the number of sessions; 9 items do not fit in the rest of the file (at byte ${begin})`]);
  });
});

describe("Cobra's logs", () => {
  const writer = cobraTransaction(1, cobraWrite(11, 900), cobraRead(INITIAL, INITIAL, 901)) + cobraTransaction(2, cobraRead(NONE, NONE, 902), cobraRead(INITIAL, 0x23332333, 7));

  test("a log is a session; the number of a write is its value; reads of nothing, and of Cobra's own", () => {
    const { history, format, model, hasRealTime } = readHistory(writer);
    expect([format, model, hasRealTime]).toEqual(["cobra", "rw-register", false]);
    expect(ends(history)).toEqual([[0, "ok", [["w", "900", 11], ["r", "901", null]]], [0, "ok", [["r", "902", null]]]]);
  });

  test("several logs are one history, a session each", () => {
    const reader = cobraTransaction(3, cobraRead(1, 11, 900));
    const stale = cobraTransaction(4, cobraRead(1, 11, 900)) + cobraTransaction(5, cobraRead(INITIAL, INITIAL, 900));
    const judged = (...logs: readonly string[]): string => {
      const { history, hasRealTime } = together(logs.map((log) => readHistory(log)));
      return check(history, { model: "rw-register", hasRealTime }).verdict;
    };
    expect([judged(writer, reader), judged(writer, stale)]).toEqual(["pass", "fail"]);
    // Alone, it reads what nobody wrote.
    expect(judged(reader)).toBe("fail");
  });

  test("the transaction in which a log ends may have committed or not", () => {
    const open = `${cobraTransaction(1, cobraWrite(11, 900))}S${big(2)}${cobraWrite(12, 900)}`;
    expect(ends(readHistory(open).history)).toEqual([[0, "ok", [["w", "900", 11]]], [0, "info", [["w", "900", 12]]]]);
    const seen = (write: number): string => cobraTransaction(3, cobraRead(1, write, 900));
    const judged = (log: string): string => check(together([readHistory(open), readHistory(log)]).history, { model: "rw-register", hasRealTime: false }).verdict;
    expect([judged(seen(11)), judged(seen(12)), judged(seen(13))]).toEqual(["pass", "pass", "fail"]);
  });

  test("what is cut off, or out of place, is told at its byte", () => {
    expect(problems(writer.slice(0, -3))).toEqual([`1:${writer.length - 2} unexpected end of file: expected a transaction id (at byte ${writer.length - 3})`]);
    expect(problems(`${writer}A${big(3)}`)).toEqual([`1:${writer.length + 1} expected a record type: S, C, W or R (at byte ${writer.length})`]);
    expect(problems(`${writer}${cobraWrite(1, 2)}`)).toEqual([`1:${writer.length + 1} expected S, because no transaction is in progress (at byte ${writer.length})`]);
    expect(problems(`${writer}S${big(3)}S${big(4)}`)).toEqual([`1:${writer.length + 10} a transaction starts before the previous one has ended (at byte ${writer.length + 9})`]);
    expect(problems(`${writer}S${big(3)}C${big(4)}`)).toEqual([`1:${writer.length + 11} expected the id of the transaction in progress, 3 (at byte ${writer.length + 10})`]);
    expect(problems(cobraTransaction(1, cobraRead(NONE, 5, 1)))).toEqual(["1:19 expected the write id to be the same placeholder as the transaction id (at byte 18)"]);
  });
});

test("what is compressed is told as that", () => {
  expect(problems("\u001f\u008b\u0008\0\0")).toEqual(["1:1 the file is gzip-compressed; decompress it first"]);
  expect(problems("\u001f\ufffd\u0008 a")).toEqual(["1:1 the file is gzip-compressed; decompress it first"]);
  expect(problems("PK\u0003\u0004\0\0")).toEqual(["1:1 the file is a zip archive; extract it first"]);
});
