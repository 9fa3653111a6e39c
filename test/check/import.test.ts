// @module-tag core
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { check, formatHistory, formatAliases, formats, readHistory } from "../../sim/check/index.ts";
import { parsed } from "../../sim/check/import/json-places.ts";
import { cases } from "../cases.ts";
import { eventsOf, registerHistory } from "./histories.ts";
import { problems } from "./problems.ts";

const invoke = '{"process":0,"client":"c1","type":"invoke","f":"write","key":"k1","value":3,"time":5}';
const ok = '{"process":0,"client":"c1","type":"ok","f":"write","key":"k1","value":3,"time":9}';

describe("our JSON Lines", () => {
  test("what was written is read back, in 300 generated histories", () => {
    fc.assert(
      fc.property(registerHistory(8, false), (operations) => {
        const events = eventsOf(operations);
        const { history, format, model } = readHistory(events.map(formatHistory).join("\n"));
        expect({ history, format, model }).toEqual({ history: events, format: "jsonl", model: "kv" });
      }),
      { numRuns: cases(300) },
    );
  });

  test("blank lines, line ends of other systems and a byte order mark do no harm, and lines keep their numbers", () => {
    const { history, lines } = readHistory(`\uFEFF\n${invoke}\r\n\r\n${ok}\r\n`);
    expect([history.length, lines]).toEqual([2, [2, 4]]);
  });

  test("without client, key, value and time, processes are sessions of one object", () => {
    const { history } = readHistory('{"process":4,"type":"invoke","f":"read"}');
    expect(history).toEqual([{ process: 4, client: "4", type: "invoke", f: "read", key: "", value: null, time: 0 }]);
  });

  test("a completion need not repeat what was invoked, and on which key; one of something else is a mistake still", () => {
    const lines = ['{"process":0,"type":"invoke","f":"read","key":"x"}', '{"process":0,"type":"ok","value":3}'];
    expect(readHistory(lines.join("\n")).history[1]).toMatchObject({ f: "read", key: "x", value: 3 });
    expect(problems([lines[0], '{"process":0,"type":"ok","key":"y"}'].join("\n"))).toEqual(["2:1 process 0 completes read y, but it invoked read x"]);
    expect(problems('{"process":0,"type":"ok"}')).toEqual(['1:1 "f" is missing: expected an operation name']);
  });

  test("every mistake is reported with its line, its column and what was expected", () => {
    const bad = [invoke, '{"process":0 "type":"ok"}', '{"process":-1,"client":"c1","type":"done","f":"write","key":"k1","value":3,"time":9}', '{"type":"ok","f":"read"}', "[1]", '{"process":1,"type":"ok","f":"read","value":"a'];
    expect(problems(`${bad.join("\n")}\n`)).toEqual([
      '2:14 expected "," or "}"',
      '3:12 "process": expected a non-negative integer',
      '3:36 "type": expected invoke, ok, fail or info',
      '4:1 "process" is missing: expected a non-negative integer, or a \"client\" field instead',
      "5:1 expected an event as a JSON object",
      "6:45 expected a JSON string with valid escapes and a closing double quote",
    ]);
  });

  test("a file that breaks off is read up to there, line by line and in one list; what is wrong before the end is a mistake still", () => {
    const edn = "{:process 0, :type :invoke, :f :read}\n{:process 0, :type :ok, :f :read, :value 3}";
    const read = (text: string): unknown => {
      const { history, brokenOff } = readHistory(text);
      return [history.length, brokenOff];
    };
    expect([`${invoke}\n${ok.slice(0, -9)}`, `[${invoke},\n${ok.slice(0, -9)}`, edn.slice(0, -4), `[${edn.slice(0, -4)}`].map(read)).toEqual([[1, 2], [1, 2], [1, 2], [1, 2]]);
    expect([`${invoke}\n${ok}`, edn].map(read)).toEqual([[2, undefined], [2, undefined]]);
    expect([`${invoke}\n${ok.slice(0, -9)}\n`, `[${invoke},\n${ok}`, edn.replace(":ok", ":okay"), invoke.slice(0, -1)].map((text) => problems(text).length)).toEqual([1, 1, 1, 1]);
  });

  test("versions are read back: a number or a list of them, and of a transaction one for each step", () => {
    const events = [
      { process: 0, type: "ok", f: "read", version: 7 },
      { process: 0, type: "ok", f: "read", version: [1200, 2] },
      { process: 0, type: "ok", f: "txn", value: [["r", "x", null], ["append", "x", 1]], version: [0, [3, 1]] },
    ];
    const text = events.flatMap(({ version: _, ...event }, at) => [{ ...event, type: "invoke" }, events[at]]).map((event) => JSON.stringify(event)).join("\n");
    const { history } = readHistory(text);
    expect(history.flatMap(({ version }) => (version === undefined ? [] : [version]))).toEqual([7, [1200, 2], [0, [3, 1]]]);
    expect(readHistory(history.map(formatHistory).join("\n")).history).toEqual(history);
  });

  test("a version that is none is a mistake at its place", () => {
    const of = (f: string, version: string): string => `{"process":0,"type":"ok","f":"${f}","version":${version}}`;
    const single = '1:47 "version": expected a number, or a list of numbers';
    const forSteps = '1:46 "version": expected a list with one version per transaction step, each a number or a list of numbers';
    expect(['"7"', "[1,null]", "{}", "[[1]]", "[]"].flatMap((version) => problems(of("read", version)))).toEqual([single, single, single, single, single]);
    const ofTwoSteps = (version: string): string => `{"process":0,"type":"ok","f":"txn","version":${version},"value":[["r","x",null],["r","y",null]]}`;
    expect(["[]", "[1]", "[1,2,3]"].flatMap((version) => problems(ofTwoSteps(version)))).toEqual([forSteps, forSteps, forSteps]);
    expect(['7', '[null]', '["a"]'].flatMap((version) => problems(of("txn", version)))).toEqual([forSteps, forSteps, forSteps]);
  });

  test("what is nested without end is a mistake, too", () => {
    expect(problems(`{"process":0,"type":"ok","f":"read","value":${"[".repeat(100_000)}}`)).toEqual(["1:1044 expected fewer than 1000 levels of nesting"]);
  });

  test("whole numbers beyond 2^53 keep their value and their type, and keys their digits", () => {
    const value = "9007199254740993";
    const event = (rest: string): string => `{"process":0,${rest}}`;
    const { history } = readHistory([event(`"type":"invoke","f":"write","key":${value},"value":[-${value},1.${value},${value}e0,"a\\"${value}",{"b":${value}}]`), event(`"type":"ok","f":"write","key":${value}`)].join("\n"));
    expect(history[0]).toMatchObject({ key: value, value: [-9007199254740993n, Number(`1.${value}`), Number(value), `a"${value}`, { b: 9007199254740993n }] });
    const read = (found: string): string[] => [event('"type":"invoke","f":"write","value":9007199254740993'), event('"type":"ok","f":"write","value":9007199254740993'), event('"type":"invoke","f":"read"'), event(`"type":"ok","f":"read","value":${found}`)];
    expect(["9007199254740993", "9007199254740992", `"${value}"`].map((found) => check(readHistory(read(found).join("\n")).history).verdict)).toEqual(["pass", "fail", "fail"]);
  });

  test("any JSON is read as it is, but for such numbers", () => {
    const isHeld = (value: unknown): boolean => !Number.isInteger(value) || Number.isSafeInteger(value) || String(value).includes("e");
    const kept = (text: string): unknown => JSON.parse(text, (_, value: unknown) => (isHeld(value) ? value : BigInt(String(value))));
    fc.assert(fc.property(fc.json({ maxDepth: 3 }), (text) => void expect(parsed(text)).toEqual(kept(text))));
    expect(parsed("12345678901234567890 1")).toBe(undefined);
  });

  test("a clock's times, which count from 1970, are told from the first one on, to the nanosecond", () => {
    const times = ["1734534000000000001", '"1734534000000000008"', "1734534000000000301"];
    const own = times.map((time, at) => `{"process":${at},"type":"invoke","f":"read","time":${time}}`);
    const edn = times.map((time, at) => `{:process ${at}, :type :invoke, :f :read, :time ${time}}`);
    for (const text of [own, edn]) expect(readHistory(text.join("\n")).history.map(({ time }) => time)).toEqual([0, 7, 300]);
    expect(problems('{"process":0,"type":"invoke","f":"read","time":"now"}')).toEqual(['1:48 "time": expected nanoseconds as a non-negative integer']);
  });

  test("what clients wrote down each for itself, one after another, is put in the order of its times", () => {
    fc.assert(
      fc.property(registerHistory(8, false), (operations) => {
        const events = eventsOf(operations).map((event, at) => ({ ...event, time: 10 * (at + 1) }));
        const byClient = [...events].sort((a, b) => b.process - a.process);
        for (const keep of ["events", "operations"] as const) {
          const [one, other] = [events, byClient].map((some) => readHistory(some.map(formatHistory).join("\n"), { keep }));
          expect({ ...other, lines: [] }).toEqual({ ...one, lines: [] });
          expect(other!.lines).toEqual(events.map((event) => byClient.indexOf(event) + 1));
        }
      }),
      { numRuns: cases(100) },
    );
  });

  test("without all their times, lines are the order; a process that goes back in time is two, or has another clock", () => {
    const of = (process: number, type: string, time?: number): string => JSON.stringify({ process, type, f: "read", time });
    expect(readHistory([of(0, "invoke", 5), of(1, "invoke", 3), of(1, "ok"), of(0, "ok", 9)].join("\n")).lines).toEqual([1, 2, 3, 4]);
    expect(readHistory([of(0, "invoke", 5), of(1, "invoke", 0), of(1, "ok", 3), of(0, "ok", 9)].join("\n")).lines).toEqual([2, 3, 1, 4]);
    expect(problems([of(0, "invoke", 5), of(0, "ok", 9), of(0, "invoke", 6)].join("\n"))).toEqual(["3:1 the time of process 0 goes backwards; give each client its own process ids and use a monotonic clock"]);
  });

  test("operations that do not pair are reported with their lines", () => {
    expect(problems(`${invoke}\n\n${invoke}\n`)).toEqual(["3:1 process 0 invokes write while its write is still in progress"]);
    expect(problems(`\n${ok}`)).toEqual(["2:1 process 0 completes write (ok) without invoking it"]);
  });
});

describe("a JSON array", () => {
  test("is read like the lines, with the line of each event", () => {
    const { history, format, lines } = readHistory(`[\n  ${invoke},\n  ${ok}\n]\n`);
    expect([history.length, format, lines]).toEqual([2, "json", [2, 3]]);
    expect(readHistory("[]").history).toEqual([]);
  });

  test("a mistake has its place", () => {
    expect(problems(`[\n  ${invoke},\n  {"process": 0,\n   "type": "okay", "f": "write"}\n]`)).toEqual(['4:12 "type": expected invoke, ok, fail or info']);
    expect(problems(`[\n  ${invoke}\n  ${ok}\n]`)).toEqual(['3:3 expected "," or "]"']);
  });
});

describe("jepsen.util log lines", () => {
  const line = (process: number | string, type: string, f: string, value: string): string => `INFO  jepsen.util - ${process}\t${type}\t${f}\t${value}`;

  test("a failed cas constrains the state, a failed read did not happen, and info stays open with its argument", () => {
    const { history, format, model } = readHistory(
      [
        "INFO  jepsen.core - Running",
        ...[line(0, ":invoke", ":cas", "[0 3]"), line(0, ":fail", ":cas", "[0 3]"), line(0, ":invoke", ":read", "nil"), line(0, ":fail", ":read", ":timed-out")],
        ...[line(":nemesis", ":info", ":start", "nil"), line(1, ":invoke", ":write", "4"), line(1, ":info", ":write", ":timed-out")],
      ].join("\n"),
    );
    expect([format, model]).toEqual(["jepsen-log", "cas-register"]);
    expect(history.map(({ process, type, f, value, error }) => [process, type, f, value, error])).toEqual([
      [0, "invoke", "cas", [0, 3], undefined],
      [0, "fail", "cas", [0, 3], "mismatch"],
      [0, "invoke", "read", null, undefined],
      [0, "fail", "read", null, "timed-out"],
      [1, "invoke", "write", 4, undefined],
      [1, "info", "write", 4, "timed-out"],
    ]);
  });

  test("a cas that failed without its argument did not happen", () => {
    const { history } = readHistory([line(0, ":invoke", ":cas", "[0 3]"), line(0, ":fail", ":cas", ":timed-out")].join("\n"));
    expect(check(history, { model: "cas-register" })).toMatchObject({ verdict: "unknown", operations: 1, detail: "the only operation failed, so there is nothing to check" });
  });

  test("what others log is passed over; in a file of events alone, a line that is none is a mistake", () => {
    const [first, last] = [line(0, ":invoke", ":read", "nil"), line(0, ":okay", ":read", "1")];
    const garbage = ["INFO  jepsen.ut", "]] what"];
    expect(problems([first, ...garbage, line(0, ":ok", ":read", "1")].join("\n"))).toEqual([2, 3].map((number) => `${number}:1 expected a jepsen.util log line, like the other lines`));
    expect(problems([first, garbage[1]!, last].join("\n"))).toEqual(["2:1 expected a jepsen.util log line, like the other lines", "3:23 expected invoke, ok, fail or info"]);
    for (const other of ["WARN  jepsen.core - Process 0 crashed", "2015-03-02 11:04:05,006{GMT}\tINFO\t[main] jepsen.core: Everything looks good!"]) expect(problems([first, ...garbage, other].join("\n"))).toEqual([]);
  });

  test("every mistake has its place", () => {
    const bad = [line(0, ":invoke", ":read", "nil"), line("x", ":ok", ":read", "1"), line(0, ":done", ":read", "1"), line(0, ":ok", ":cas", "[0 3"), "INFO jepsen.util - what", "INFO  jepsen.util - 0\t:ok"];
    expect(problems(bad.join("\n"))).toEqual([
      "2:1 expected a jepsen.util log line, like the other lines",
      "3:23 expected invoke, ok, fail or info",
      "4:36 expected a value or ]",
      "5:1 expected a jepsen.util log line, like the other lines",
      "6:21 expected an operation name",
    ]);
  });

  const today = (logger: string, rest: string): string => `2026-09-27 10:00:01,003{GMT}\tINFO\t[jepsen worker 0] jepsen.${logger}: ${rest}`;

  test("today's lines are read like the old ones, with whatever values other operations than a register's have", () => {
    const log = (logger: string): string =>
      [
        "2026-09-27 10:00:00,000{GMT}\tINFO\t[main] jepsen.cli: Test options:\n {:concurrency 5,\n  :nodes [\"n1\"]}",
        today(logger, "0\t:invoke\t:txn\t[[:append 9 11] [:r 9 nil]]"),
        today(logger, ":nemesis\t:info\t:start-partition\t:majority"),
        today(logger, '0\t:ok\t:txn\t[[:append 9 11] [:r 9 [11]]]\t{"start_ts" 419388096451182615}'),
        today(logger, "1\t:invoke\t:txn\t[[:append 9 12]]"),
        today(logger, "1\t:fail\t:txn\t[[:append 9 12]]\t[:duplicate-key \"key given\"]\n twice"),
      ].join("\n");
    for (const logger of ["util", "print"]) {
      const { history, format, model } = readHistory(log(logger));
      expect([format, model]).toEqual(["jepsen-log", "list-append"]);
      expect(history.map(({ process, type, value, error }) => [process, type, value, error])).toEqual([
        [0, "invoke", [["append", "9", 11], ["r", "9", null]], undefined],
        [0, "ok", [["append", "9", 11], ["r", "9", [11]]], undefined],
        [1, "invoke", [["append", "9", 12]], undefined],
        [1, "fail", [["append", "9", 12]], '[:duplicate-key "key given"]'],
      ]);
    }
  });

  test("a comparison was false where a log says nothing else; in history.txt, as in history.edn, a :fail did not happen", () => {
    const rows = ["0\t:invoke\t:write\t[k 3]", "0\t:ok\t:write\t[k 3]", "1\t:invoke\t:cas\t[k [3 4]]", "1\t:fail\t:cas\t[k [3 4]]", "1\t:invoke\t:read\t[k nil]", "1\t:ok\t:read\t[k 3]"];
    const verdict = (text: string): unknown[] => {
      const { history, format, model } = readHistory(text);
      return [format, model, check(history, { model }).verdict];
    };
    expect(verdict(rows.map((row) => today("util", row)).join("\n"))).toEqual(["jepsen-log", "cas-register", "fail"]);
    expect(verdict(rows.map((row) => today("util", row.replace("\t:fail\t:cas\t[k [3 4]]", "\t:fail\t:cas\t[k [3 4]]\t:not-found"))).join("\n"))).toEqual(["jepsen-log", "cas-register", "pass"]);
    expect(verdict(rows.join("\n"))).toEqual(["jepsen-log", "cas-register", "pass"]);
  });

  test("what Knossos thought of a history, at the end of the log of a test that failed, is no part of it", () => {
    const rows = ["0\t:invoke\t:write\t1", "0\t:ok\t:write\t1", "1\t:invoke\t:read\tnil", "1\t:ok\t:read\t2"];
    const log = ["INFO  jepsen.core - Running test", ...rows.map((row) => `INFO  jepsen.util - ${row}`), "Followed by inconsistent operation:", rows[2], "World with fixed history:", rows[0], rows[2]].join("\n");
    expect(readHistory(log).history).toHaveLength(4);
  });

  test("an error goes on for some lines of history.txt; a log without operations is no history", () => {
    expect(problems("0\t:invoke\t:read\tnil\n0\t:info\t:read\tnil\tno answer\n  from n1\n1\t:invoke\t:read\tnil\n  what")).toEqual(["5:1 expected a jepsen.util log line, like the other lines"]);
    expect(problems("INFO  jepsen.core - Running\nWARN  jepsen.core - Nothing works")).toEqual(["1:1 this log contains no operations"]);
  });
});

describe("Porcupine's key-value text", () => {
  const line = (type: string, f: string, value: string): string => `{:process 0, :type ${type}, :f ${f}, :key "4", :value ${value}}`;

  test("is read with its texts", () => {
    const { history, format, model } = readHistory([line(":invoke", ":get", "nil"), line(":ok", ":get", '"a \\"b\\" \\\\, }"')].join("\n"));
    expect([format, model]).toEqual(["porcupine", "kv-append"]);
    expect(history[1]).toEqual({ process: 0, client: "0", type: "ok", f: "get", key: "4", value: 'a "b" \\, }', time: 0 });
  });

  test("every mistake has its place", () => {
    const bad = [line(":invoke", ":get", "nil"), line(":okay", ":get", '"a"'), line(":ok", ":pop", '"a"'), line(":ok", ":get", "7"), '{:process 0, :type :ok, :f :get, :value "a"}', '{:process 0, :type :ok, :f :get, :key "4", :value "a', "what"];
    expect(problems(bad.join("\n"))).toEqual([
      "2:20 :type: expected :invoke, :ok, :fail or :info",
      "3:28 :f: expected :get, :put or :append",
      '4:51 :value: expected a string in double quotes, or nil',
      "5:1 :key is missing: expected a string in double quotes",
      "6:44 expected a field (:name value) or }",
      "7:1 expected an event in braces: {:process 0, :type …}",
    ]);
  });
});

describe("formats", () => {
  const names = "jsonl, json, jepsen-edn, jepsen-json, jepsen-log, porcupine, plume, awdit, dbcop, dbcop-json, dbcop-bincode, cobra, limo, fastlin";

  test("are named, and given by name where the content is not to decide", () => {
    expect(Object.keys(formats).join(", ")).toBe(names);
    expect(problems("what", "porcupine")).toEqual(["1:1 expected an event in braces: {:process 0, :type …}"]);
    expect(problems(invoke, "csv")).toEqual([`1:1 unknown format csv; the formats are ${names}`]);
  });

  test("have other names, too: those of the tools that share one", () => {
    expect(formatAliases).toEqual({ edn: "jepsen-edn", elle: "jepsen-edn", polysi: "plume", isovista: "plume", violin: "limo", polylin: "fastlin", fptlin: "fastlin" });
    expect(readHistory("r(1,0,0,1)", { format: "polysi" }).format).toBe("plume");
  });

  test("what is none of them, and an empty file, are refused", () => {
    for (const comment of ["# exported today", "// exported today"])
      expect(problems(`\n${comment}\n{"process":0,"type":"invoke","f":"read"}`)).toEqual([
        expect.stringMatching(/^2:1 line 2 looks like a comment/),
      ]);
    const unrecognised = "1:1 unrecognised history format; `splitbrain list formats` describes the supported ones";
    expect(problems("a,b,c\n1,2,3")).toEqual([unrecognised]);
    expect(problems('{\n  "verdicts": {}\n}')).toEqual([unrecognised]);
    expect(problems(" \n\n")).toEqual(["1:1 the history is empty: expected operation events"]);
  });
});
