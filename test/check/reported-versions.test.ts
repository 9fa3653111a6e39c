// @module-tag extended
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { check, modelOf, readHistory, type Verdict, verify } from "../../sim/check/index.ts";
import { compareVersions, type Version } from "../../sim/check/version.ts";
import type { Operation } from "../../sim/check/history.ts";
import { dated, sampled } from "../cases.ts";
import { isAnswered, operationsFrom, type Placed } from "./histories.ts";
import { inSession, isReading, isWrite, mixed, scattered, seen, writerOf } from "./session-definitions.ts";
import { keepsGuarantee } from "./session-orders.ts";

const kv = modelOf("kv");
const GUARANTEES = ["readYourWrites", "monotonicReads", "monotonicWrites", "writesFollowReads", "monotonicReads(realTime)", "writesFollowReads(realTime)"];
const BASIS = "versions reported by the protocol";

/** What an operation saw; undefined where it was there at first. A read says its version itself; of a comparison, the writer does. */
function versionOf(operations: readonly Operation[], reader: Operation): Version | undefined {
  return seen(reader) === null ? undefined : reader.f === "read" ? reader.version : writerOf(operations, reader)?.version;
}

/** By the words of the definitions, every pair and every triple, where each value is written once: nobody sees a lesser version than it is obliged to. */
function keepsVersions(name: string, operations: readonly Operation[]): boolean {
  const level = name.replace("(realTime)", "");
  const done = operations.filter(({ outcome }) => outcome === "ok");
  const readers = done.filter(isReading);
  const owesWrites = level === "readYourWrites" || level === "monotonicWrites";
  const owed = (by: Operation, key: string): (Version | undefined)[] => {
    const own = done.filter((other) => inSession(other, by) && other.key === key && (owesWrites ? isWrite(other) : isReading(other)));
    return own.map((other) => (owesWrites ? other.version : versionOf(operations, other)));
  };
  return readers.every((reader) => {
    const heard = readers.flatMap((other) => (inSession(other, reader) && seen(other) !== null ? (writerOf(operations, other) ?? []) : []));
    const marks = level === "readYourWrites" || level === "monotonicReads" ? owed(reader, reader.key) : [...heard, ...(isWrite(reader) ? [reader] : [])].flatMap((write) => owed(write, reader.key));
    const version = versionOf(operations, reader);
    return version === undefined || marks.every((mark) => mark === undefined || compareVersions(version, mark) >= 0);
  });
}

/** The same history with versions: each write has one of its own, in any order, and each read that of what it saw. */
function reported(histories: fc.Arbitrary<Operation[]>): fc.Arbitrary<Operation[]> {
  return fc.tuple(histories, fc.array(fc.nat(5), { minLength: 16, maxLength: 16 }), fc.boolean()).map(([operations, draws, isList]) => {
    const version = (write: Operation): Version => (isList ? [draws[write.index]!, write.index] : 100 * draws[write.index]! + write.index);
    // What is replaced by itself is written by nobody.
    const changing = operations.filter(({ f, input }) => f !== "cas" || (input as unknown[])[0] !== (input as unknown[])[1]).map((operation, index) => ({ ...operation, index }));
    return changing.map((operation) => {
      if (operation.outcome !== "ok") return operation;
      const writer = isWrite(operation) ? operation : writerOf(changing, operation);
      return writer === undefined ? operation : { ...operation, version: version(writer) };
    });
  }).filter(isAnswered);
}

/** Writes that are open together, and reads of any that had begun: what real time says little about. */
const overlapping = fc.array(fc.record({ client: fc.integer({ min: 1, max: 3 }), isRead: fc.boolean(), onY: fc.nat(3), pick: fc.nat(9) }), { minLength: 4, maxLength: 10, size: "max" }).map((steps) => {
  const begun: Record<string, number[]> = { x: [], y: [] };
  return operationsFrom(
    steps.map(({ client, isRead, onY, pick }, at): Placed => {
      const key = onY === 0 ? "y" : "x";
      const when = { client: `c${client}`, key, outcome: "ok" as const, from: 4 * at };
      if (isRead) return { ...when, f: "read", input: null, output: begun[key]![pick % begun[key]!.length] ?? null, to: 4 * at + 1 };
      begun[key]!.push(at + 1);
      return { ...when, f: "write", input: at + 1, output: null, to: 4 * at + 14 };
    }),
  );
});

const judge = (operations: readonly Operation[], consistency: string, isBlackBox = false): Verdict => check(operations, { consistency, ...(isBlackBox && { versions: "ignore" as const }) });

describe.each(GUARANTEES)("%s with versions", (level) => {
  test("is judged as its definition says, in generated histories; what a black box shows is shown too", () => {
    let onlyByVersions = 0;
    fc.assert(
      fc.property(reported(fc.oneof(mixed(8), scattered(9), overlapping, overlapping)), (operations) => {
        const verdict = judge(operations, level);
        const isKept = keepsGuarantee(level, operations);
        // Only monotonic reads leaves the order of a session's writes to the versions.
        const hasOrder = level === "monotonicReads" ? keepsGuarantee(level, operations, false) : isKept;
        expect(verdict.verdict).toBe(hasOrder && keepsVersions(level, operations) ? "pass" : "fail");
        const blackBox = judge(operations, level, true);
        expect([blackBox.verdict, blackBox.basis]).toEqual([isKept ? "pass" : "fail", undefined]);
        if (blackBox.verdict === "fail" && !hasOrder) expect(verdict.verdict).toBe("fail");
        if (blackBox.verdict !== verdict.verdict) onlyByVersions += 1;
      }),
      { numRuns: sampled(250, 25_000), seed: dated(7) },
    );
    // A chain over several sessions is rare in what is drawn: it is written down below.
    if (level === "readYourWrites" || level === "monotonicReads") expect(onlyByVersions).toBeGreaterThan(0);
  });
});

type Told = Placed & { readonly version?: Version };
const write = (client: string, value: unknown, from: number, to: number, version: Version): Told => ({ client, f: "write", input: value, output: null, outcome: "ok", from, to, version });
const read = (client: string, value: unknown, from: number, to: number, version: Version): Told => ({ client, f: "read", input: null, output: value, outcome: "ok", from, to, version });
/** Deeds are given in the order in which they begin, so that their versions find them again. */
const told = (...deeds: Told[]): Operation[] => operationsFrom(deeds).map((operation, at) => ({ ...operation, version: deeds[at]!.version }));

/** Claims that may make no sense: any version of six for a value, or none. */
const claimed = fc.tuple(fc.oneof(mixed(9), scattered(9), overlapping), fc.array(fc.option(fc.nat(5), { freq: 4, nil: undefined }), { minLength: 16, maxLength: 16 })).map(([operations, draws]) => operations.map((operation) => ({ ...operation, version: operation.outcome === "ok" ? draws[operation.index] : undefined })));

describe.each(GUARANTEES)("%s with versions, replayed", (level) => {
  test("each verdict on generated histories is verified, by versions where it stands on them, true claims or not, and its smallest part stands on the same", () => {
    let byVersions = 0;
    fc.assert(
      fc.property(fc.oneof(reported(fc.oneof(mixed(9), overlapping)), claimed), (operations) => {
        const verdict = check(operations, { consistency: level, minimal: true });
        expect(verify(verdict, operations, kv).outcome).toBe("verified");
        if (!verdict.detail.includes("the protocol reported version")) return;
        expect(verdict.basis).toBe(BASIS);
        const { outcome } = verify({ ...verdict, basis: undefined }, operations, kv);
        // Versions can show a violation that the clients' observations show too, but then the definition must agree.
        if (outcome === "wrong") byVersions += 1;
        else expect([outcome, keepsGuarantee(level, operations)]).toEqual(["verified", false]);
      }),
      { numRuns: sampled(300, 30_000), seed: dated(5) },
    );
    if (level === "readYourWrites" || level === "monotonicReads") expect(byVersions).toBeGreaterThan(4);
  });

  test("orders by real time are no witness of a pass that stands on versions, in generated histories that fail by versions alone", () => {
    let tried = 0;
    fc.assert(
      fc.property(reported(fc.oneof(mixed(9), overlapping, overlapping)), (operations) => {
        const blackBox = check(operations, { consistency: level, minimal: true, versions: "ignore" });
        if (blackBox.verdict !== "pass" || judge(operations, level).verdict !== "fail") return;
        expect(verify(blackBox, operations, kv).outcome).toBe("verified");
        expect(verify({ ...blackBox, basis: BASIS }, operations, kv).outcome).toBe("wrong");
        tried += 1;
      }),
      { numRuns: sampled(200, 20_000), seed: dated(5) },
    );
    if (level === "readYourWrites" || level === "monotonicReads") expect(tried).toBeGreaterThan(2);
  });
});

describe("a session writes 1 and then 2, and another reads 2 and then 1", () => {
  const history = (first: Version, second: Version): Operation[] =>
    told(write("c1", 1, 0, 1, first), write("c1", 2, 2, 3, second), read("c2", 2, 4, 5, second), read("c2", 1, 6, 7, first));

  test("the reads are monotonic if the store orders 1 last, because only monotonic writes forbids that order", () => {
    const verdict = judge(history(9, 5), "monotonicReads");
    expect([verdict.verdict, verify(verdict, history(9, 5), kv).outcome]).toEqual(["pass", "verified"]);
  });

  test("they go back if the store orders 2 last, or reports no versions", () => {
    expect(judge(history(5, 9), "monotonicReads").verdict).toBe("fail");
    expect(judge(history(9, 5), "monotonicReads", true).verdict).toBe("fail");
  });
});

describe("two writes that were open together, and a session that reads one after the other", () => {
  const history = (first: Version, second: Version): Operation[] => told(write("c1", 1, 0, 20, first), write("c2", 2, 1, 19, second), read("c3", 1, 3, 4, first), read("c3", 2, 5, 6, second));

  test("nobody can tell from outside which is older; the versions do", () => {
    expect(judge(history(7, 5), "monotonicReads", true).verdict).toBe("pass");
    const { verdict, basis, detail, failure } = judge(history(7, 5), "monotonicReads");
    expect([verdict, basis, failure?.operations]).toEqual(["fail", BASIS, [2, 3]]);
    expect(detail).toBe("read of x by c3 returned 2 at 5ms, a stale value, after its earlier read had returned 1 at 3ms; the protocol reported version 5, which is older than 7");
  });

  test("in their order they are as they should be, and the verdict says what it stands on", () => {
    const { verdict, basis } = judge(history(5, 7), "monotonicReads");
    expect([verdict, basis]).toEqual(["pass", BASIS]);
  });

  test("numbers in a list are compared from the first on", () => {
    expect(judge(history([7, 0], [7, 1]), "monotonicReads").verdict).toBe("pass");
    expect(judge(history([7, 1], [7, 0]), "monotonicReads").verdict).toBe("fail");
    expect(judge(history([7], [7, 0]), "monotonicReads").verdict).toBe("pass");
  });

  test("one version for two values is no order: what clients saw alone counts, and the verdict says so", () => {
    const { verdict, basis } = judge(history(7, 7), "monotonicReads");
    expect([verdict, basis]).toEqual(["pass", "client observations only, because the protocol reported one version for two values"]);
  });

  test("two versions for a value that was written once are no order either: what was read twice is not older than itself", () => {
    const operations = told(write("c1", 1, 0, 2, 7), read("c3", 1, 3, 4, 7), read("c3", 1, 5, 6, 5));
    const { verdict, basis } = judge(operations, "monotonicReads");
    expect([verdict, basis]).toEqual(["pass", "client observations only, because the protocol reported two versions for one value"]);
    expect(judge([...operations, ...told(write("c2", 1, 10, 12, 5)).map((one) => ({ ...one, index: 3, invoked: 0.5 }))], "monotonicReads").basis).toBe(BASIS);
  });

  test("linearizable is asked of what the clients saw, whatever the protocol reports", () => {
    expect([judge(history(7, 5), "linearizable").verdict, judge(history(7, 5), "linearizable").basis]).toEqual(["pass", undefined]);
  });

  test("which levels hold beside is a matter of what the clients saw, so that the strongest implies them", () => {
    const { verdict, strongest } = check(history(7, 5), { consistency: "monotonicReads", lattice: true });
    expect([verdict, strongest]).toEqual(["fail", ["linearizable"]]);
  });
});

test("in real time, versions forgive nothing: what had completed before is older, whatever version it has", () => {
  const operations = told(write("c1", 1, 0, 1, 9), write("c1", 2, 2, 3, 4), read("c2", 2, 4, 5, 4), read("c2", 1, 6, 7, 9));
  expect(judge(operations, "monotonicReads(realTime)").verdict).toBe("fail");
});

test("a read of what its session's own comparison replaced fails both by versions and without them", () => {
  const open: Told = { client: "c1", f: "write", input: 1, output: null, outcome: "info", from: 0, to: 0 };
  const operations = told(open, { ...write("c1", 2, 1, 2, 1), f: "cas", input: [1, 2] }, read("c1", 1, 4, 5, 0));
  const verdict = check(operations, { consistency: "readYourWrites", minimal: true });
  expect([verdict.verdict, keepsGuarantee("readYourWrites", operations)]).toEqual(["fail", false]);
  for (const basis of [BASIS, undefined]) expect(verify({ ...verdict, basis }, operations, kv).outcome).toBe("verified");
});

test("a comparison that was false saw a version, too, so that its session may have gone back", () => {
  const mismatch: Told = { ...write("c1", 1, 4, 5, 0), f: "cas", input: [1, 5], outcome: "mismatch" };
  const operations = told(write("c2", 2, 0, 1, 1), write("c1", 1, 2, 3, 3), mismatch).map((operation) => (operation.f === "cas" ? { ...operation, version: undefined } : operation));
  const verdict = check(operations, { consistency: "readYourWrites", minimal: true });
  expect([verdict.verdict, verdict.basis, verify(verdict, operations, kv).outcome]).toEqual(["fail", BASIS, "verified"]);
});

describe("linearizability with versions", () => {
  /** One register that takes two values again and again, so that a value does not tell who wrote it; some reads return what is not there. */
  const again = fc.array(fc.record({ kind: fc.nat(3), value: fc.constantFrom(1, 2), long: fc.nat(6), isStale: fc.nat(14).map((n) => n === 0) }), { minLength: 4, maxLength: 9 }).map((steps) => {
    let [state, version]: [unknown, number] = [null, 0];
    const deeds = steps.map(({ kind, value, long, isStale }, at): Told => {
      const when = { client: `c${at}`, from: 4 * at, to: 4 * at + 1 + 3 * long, output: null };
      if (kind === 3) return { ...when, f: "cas", input: [value, 3], outcome: state === value ? "info" : "mismatch", version: at };
      if (kind === 2) return { ...when, f: "read", input: null, output: isStale ? value : state, outcome: "ok", version };
      const found = state;
      [state, version] = [value, at + 1];
      return { ...when, f: kind === 1 ? "cas" : "write", input: kind === 1 ? [found, value] : value, outcome: "ok", version };
    });
    return told(...deeds).map((operation) => (operation.outcome === "ok" ? operation : { ...operation, version: undefined }));
  });

  test("they change no verdict, true or not, in generated histories, and their order is a legal one where it is taken", () => {
    const taken = { pass: 0, others: 0 };
    fc.assert(
      fc.property(again, fc.boolean(), (operations, isLie) => {
        const reportedOf = ({ version }: Operation): Version | undefined => (isLie && version !== undefined ? -(version as number) : version);
        const history = operations.map((operation) => ({ ...operation, version: reportedOf(operation) }));
        const [white, black] = [judge(history, "linearizable"), judge(history, "linearizable", true)];
        expect([white.verdict, white.basis]).toEqual([black.verdict, undefined]);
        const isTaken = white.algorithm.includes("version order");
        taken[isTaken ? "pass" : "others"] += 1;
        if (isTaken) expect([white.verdict, verify(white, history, kv).outcome]).toEqual(["pass", "verified"]);
      }),
      { numRuns: sampled(200, 40_000), seed: dated(3) },
    );
    expect(Math.min(taken.pass, taken.others)).toBeGreaterThan(12);
  });

  test("a write without an answer is one version, not each that has its value", () => {
    const open: Told = { client: "c9", f: "write", input: 1, output: null, outcome: "info", from: 0, to: 0 };
    // That 7 is written twice leaves the verdict to the versions.
    const operations = told(open, read("c1", 1, 1, 2, 1), write("c2", 5, 3, 4, 2), read("c1", 1, 5, 6, 3), write("c2", 7, 7, 8, 4), write("c2", 7, 9, 10, 5));
    expect([judge(operations, "linearizable").verdict, judge(operations, "linearizable", true).verdict]).toEqual(["fail", "fail"]);
  });

  test("they find an order at once where a search runs out of its budget", () => {
    // Each value is written again and again by comparisons that all overlap, so that values do not tell who wrote what.
    const writes = Array.from({ length: 24 }, (_, at): Told => ({ client: `c${at}`, f: "cas", input: at % 2 === 0 ? [null, 1] : [1, null], output: null, outcome: "ok", from: at, to: 100 + ((7 * at) % 24), version: at + 1 }));
    const other: Told = { client: "c99", f: "cas", input: [5, 6], output: null, outcome: "mismatch", from: 30, to: 40, version: 0 };
    const operations = told(...writes, other).map((operation) => (operation.outcome === "ok" ? operation : { ...operation, version: undefined }));
    const options = { consistency: "linearizable", budget: 1 };
    expect(check(operations, { ...options, versions: "ignore" }).verdict).toBe("unknown");
    const white = check(operations, options);
    expect([white.verdict, white.algorithm, verify(white, operations, kv).outcome]).toEqual(["pass", "replay in the version order reported by the protocol", "verified"]);
  });
});

describe("k-atomicity with versions", () => {
  /** One register with few values, whose reads return one of the last three. */
  const late = (steps: readonly { readonly isWrite: boolean; readonly back: number; readonly long: number }[]): Operation[] => {
    const values: (number | null)[] = [null];
    return told(
      ...steps.map(({ isWrite, back, long }, at): Told => {
        const when = { client: `c${at}`, from: 4 * at, to: 4 * at + 1 + 4 * long, outcome: "ok" as const };
        if (isWrite) return { ...when, f: "write", input: at % 3, output: null, version: values.push(at % 3) - 1 };
        const version = Math.max(0, values.length - 1 - back);
        return { ...when, f: "read", input: null, output: values[version]!, version };
      }),
    );
  };

  test("they change no verdict in generated histories, and their order is verified where it is taken", () => {
    const taken = { pass: 0, others: 0 };
    fc.assert(
      fc.property(fc.array(fc.record({ isWrite: fc.boolean(), back: fc.nat(2), long: fc.nat(4) }), { minLength: 4, maxLength: 9 }), fc.constantFrom("kAtomic(2)", "kAtomic(3)"), (steps, consistency) => {
        const [white, black] = [judge(late(steps), consistency), judge(late(steps), consistency, true)];
        expect(white.verdict).toBe(black.verdict);
        const isTaken = white.algorithm.includes("version order");
        taken[isTaken ? "pass" : "others"] += 1;
        if (isTaken) expect([white.verdict, verify(white, late(steps), kv).outcome]).toEqual(["pass", "verified"]);
      }),
      { numRuns: sampled(200, 40_000), seed: dated(3) },
    );
    expect(Math.min(taken.pass, taken.others)).toBeGreaterThan(7);
  });

  test("they find an order at once where a search runs out of its budget", () => {
    const operations = late(Array.from({ length: 600 }, (_, at) => ({ isWrite: at % 2 === 0, back: at % 3, long: (7 * at) % 30 })));
    const verdicts = [undefined, "ignore" as const].map((versions) => check(operations, { consistency: "kAtomic(3)", budget: 100, versions }).verdict);
    expect(verdicts).toEqual(["pass", "unknown"]);
  });
});

describe("who has seen a write of a session, and then sees what is older by its version", () => {
  const onY = (deed: Told): Told => ({ ...deed, key: "y" });
  const [two, three] = [write("c1", 1, 0, 20, 5), write("c2", 3, 1, 21, 4)] as const;

  test("than what that session had written before: monotonic writes", () => {
    const operations = told(write("c1", 1, 0, 10, 5), write("c2", 3, 1, 30, 4), onY(write("c1", 2, 11, 12, 1)), onY(read("c3", 2, 13, 14, 1)), read("c3", 3, 15, 16, 4));
    expect(judge(operations, "monotonicWrites", true).verdict).toBe("pass");
    expect([judge(operations, "monotonicWrites").verdict, judge(operations, "monotonicWrites").failure?.operations]).toEqual(["fail", [0, 2, 3, 4]]);
  });

  test("than what that session had read before: writes follow reads", () => {
    const operations = told(two, three, read("c4", 1, 3, 4, 5), onY(write("c4", 2, 5, 6, 1)), onY(read("c3", 2, 7, 8, 1)), read("c3", 3, 9, 10, 4));
    expect(judge(operations, "writesFollowReads", true).verdict).toBe("pass");
    const { verdict, failure, detail } = judge(operations, "writesFollowReads");
    expect([verdict, failure?.operations]).toEqual(["fail", [2, 3, 4, 5]]);
    expect(detail).toMatch(/; the protocol reported version 4, which is older than 5$/);
  });
});

test("a fail by versions that only shows after all writers were tried is told without them", () => {
  const mismatch: Told = { client: "c1", f: "cas", input: [null, 0], output: null, outcome: "mismatch", from: 0, to: 9 };
  const open: Told = { client: "c1", f: "write", input: 0, output: null, outcome: "info", from: 10, to: 10 };
  const own: Told = { client: "c0", f: "write", input: 0, output: null, outcome: "ok", from: 3, to: 4 };
  const operations = told(mismatch, read("c0", 0, 1, 2, 4), own, read("c0", 0, 5, 6, 1), read("c0", 0, 7, 8, 3), open);
  const { verdict, detail } = judge(operations, "writesFollowReads");
  expect([verdict, detail.split(":")[0]]).toEqual(["fail", "in every order of the writes, c0 reads a stale value"]);
});

test("versions beyond 2^53, such as the nanoseconds of a clock, are read and compared to the last digit", () => {
  const { history } = readHistory('{"process":0,"type":"invoke","f":"read"}\n{"process":0,"type":"ok","f":"read","version":1761225307049192765}');
  const version = history[1]!.version as string;
  expect(["1761225307049192764", "1761225307049192765", "1761225307049192766", 7].map((other) => Math.sign(compareVersions(version, other)))).toEqual([1, 0, -1, 1]);
});
