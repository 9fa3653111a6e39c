import fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  check,
  CheckError,
  type HistoryEvent,
  modelOf,
  models,
  type Operation,
  operationsOf,
  transactionsOf,
  verify,
  verifyTransactions,
} from "../../sim/check/index.ts";
import { asIfNew } from "../../sim/check/transactions/began.ts";
import { bruteForce, registerRules } from "./brute.ts";
import { registerHistory } from "./histories.ts";
import { historyOf, objects, rulesOf, type Told, unambiguous } from "./objects.ts";
import { sampled, slow } from "../cases.ts";

const isAnswered = (operations: readonly Operation[]): boolean => operations.some(({ outcome }) => outcome !== "info");

describe("counters whose changes answer with their sum", () => {
  const telling = (isNew: boolean): Told<any> => ({
    initial: 0,
    operations: {
      add: (sum: number, by: number) => [isNew ? sum + by : sum, sum + by],
      increment: (sum: number) => [isNew ? sum + 1 : sum, sum + 1],
      read: (sum: number) => [sum, sum],
    },
    inputs: { add: [2, -1], increment: [null], read: [null] },
  });
  /** As the answers say it: all are the old sum, or all the new one. */
  const holds = (operations: readonly Operation[], start = 0): boolean =>
    [true, false].some((isNew) => bruteForce(operations, start, rulesOf(telling(isNew))));

  test("generated histories are judged as trying every order does, whichever sum it is", () => {
    const seen = { pass: 0, fail: 0 };
    const told = fc.boolean().chain((isNew) =>
      historyOf(
        {
          ...telling(isNew),
          inputs: isNew ? telling(isNew).inputs : { add: [1, 2], increment: [null], read: [null] },
        },
        { most: 6, least: 2 },
      ),
    );
    fc.assert(
      fc.property(told, (operations) => {
        const says = operations.some(
          ({ f, input, output, outcome }) => f !== "read" && outcome === "ok" && output !== input,
        );
        fc.pre(isAnswered(operations) && says);
        const verdict = check(operations, { model: "counter", minimal: true });
        expect(verdict.verdict).toBe(holds(operations) ? "pass" : "fail");
        expect(verify(verdict, operations, modelOf("counter")).outcome).not.toBe("wrong");
        seen[verdict.verdict as "pass" | "fail"] += 1;
      }),
      { numRuns: sampled(200, 6000) },
    );
    expect(Math.min(seen.pass, seen.fail)).toBeGreaterThan(16);
  });

  const event = (process: number, type: HistoryEvent["type"], value: unknown): HistoryEvent => ({
    process,
    client: `c${process}`,
    type,
    f: "increment",
    key: "x",
    value,
    time: 0,
  });
  const together = (first: unknown, second: unknown, by: unknown = null): HistoryEvent[] => [
    event(0, "invoke", by),
    event(1, "invoke", by),
    event(0, "ok", first),
    event(1, "ok", second),
  ];

  test("two that found the same sum have lost an update, whatever it began with", () => {
    expect(check(together(1, 1), { minimal: true }).detail).toBe(
      "increment of x by c1 returned 1 (event 4), although c0's increment had completed (event 3) and observed the same value: one of the two updates was lost",
    );
    expect(check(together(7, 7), { initial: "unknown" }).verdict).toBe("fail");
    expect([check(together(2, 1)).answers, check(together(1, 0)).answers]).toEqual(["new", "old"]);
  });

  test("what repeats the argument, or says nothing, is no sum", () => {
    expect([
      check(together(1, 1, 1)).verdict,
      check(together(null, null)).verdict,
      check(together("OK", "OK")).verdict,
    ]).toEqual(["pass", "pass", "pass"]);
  });

  test("sums beyond 2^53 are exact", () => {
    const large = 2n ** 60n;
    expect(check(together(large + 1n, large + 2n), { initial: large }).verdict).toBe("pass");
    expect(check(together(large + 1n, large + 3n), { initial: large }).verdict).toBe("fail");
  });

  test("replicas that each answer for themselves may agree in the end", () => {
    const read = (process: number, value: unknown): HistoryEvent[] => [
      { ...event(process, "invoke", null), f: "read" },
      { ...event(process, "ok", value), f: "read" },
    ];
    const history = [...together(1, 1), ...read(0, 2), ...read(1, 2)];
    expect([
      check(history, { consistency: "eventual" }).verdict,
      check(history, { consistency: "sequential" }).verdict,
    ]).toEqual(["pass", "fail"]);
  });
});

describe("a history that began with something", () => {
  /** By the model, what it is to have begun with, and what that is for the plain rules. */
  const cases: readonly (readonly [model: string, initial: unknown, state: unknown])[] = [
    ["counter", 3, 3],
    ["queue", [7, 8], [7, 8]],
    ["stack", [7, 8], [8, 7]],
    ["priority-queue", [8, 7], [7, 8]],
    ["log", [7, 8], [7, 8]],
    ["set", [1], new Set([1])],
    ["kv-append", "ba", "ba"],
    ["mutex", true, true],
    ["semaphore(2)", 1, 1],
  ];

  test.each(cases)(
    "%s, from %j: 200 histories are judged as trying every order does, and verified",
    (model, initial, state) => {
      const told: Told<any> = { ...(objects as { readonly [name: string]: Told<any> })[model]!, initial: state };
      fc.assert(
        fc.property(historyOf(told, { most: 6, least: 1 }), (operations) => {
          fc.pre(isAnswered(operations));
          const verdict = check(operations, { model, initial, minimal: true });
          expect(verdict.verdict).toBe(bruteForce(operations, state, rulesOf(told)) ? "pass" : "fail");
          expect(verify(verdict, operations, modelOf(model)).outcome).not.toBe("wrong");
        }),
        { numRuns: 200 },
      );
    },
  );

  test("registers, at every level: what began with 1 is what began with nothing by another name", () => {
    const renamed = (value: unknown): unknown =>
      Array.isArray(value) ? value.map(renamed) : value === null ? 99 : value;
    fc.assert(
      fc.property(
        registerHistory(7, false),
        fc.constantFrom(
          "linearizable",
          "sequential",
          "causal",
          "causalMemory",
          "pram",
          "monotonicReads",
          "readYourWrites(realTime)",
          "eventual",
          "kAtomic(2)",
        ),
        (operations, consistency) => {
          const other = operations.map((one) => ({
            ...one,
            input: one.f === "read" ? null : renamed(one.input),
            output: one.f === "read" && one.outcome === "ok" ? renamed(one.output) : one.output,
          }));
          expect(check(other, { consistency, initial: 99 }).verdict).toBe(check(operations, { consistency }).verdict);
        },
      ),
      { numRuns: sampled(150, 4000) },
    );
  });

  test("a model of one's own begins with what is said; what can begin with nothing else says so", () => {
    const one: HistoryEvent = { process: 0, client: "c", type: "invoke", f: "claim", key: "x", value: null, time: 0 };
    expect(() => check([one, { ...one, type: "ok" }], { initial: 5 })).toThrow(
      new CheckError("the unique model has no initial state, so `--initial` does not apply"),
    );
    expect(() =>
      check(
        [
          { ...one, f: "enqueue", value: 1 },
          { ...one, type: "ok", f: "enqueue", value: 1 },
        ],
        { initial: 5 },
      ),
    ).toThrow("the initial state of the queue model must be a list with the head first, not 5");
    // Each model takes a beginning, or refuses it by its name.
    expect(
      Object.values(models)
        .filter(({ begunWith }) => begunWith === undefined)
        .map(({ name }) => name),
    ).toEqual(["unique", "echo"]);
  });
});

describe("a history of which nobody knows what it began with", () => {
  const all: { readonly [model: string]: readonly unknown[] } = {
    counter: Array.from({ length: 40 }, (_, at) => at - 20),
    set: [[], [1], [2], [1, 2]].map((list) => new Set(list)),
    mutex: [false, true],
    "semaphore(2)": [0, 1, 2],
    log: [[], [7], [9, 8], [9, 9, 7]],
    "kv-append": ["", "a", "ba", "cab"],
    "multi-register": [null, 1, 2, 3, 7].flatMap((x) => [null, 1, 2, 3, 7].map((y) => ({ x, y }))),
  };
  const pieces = (whole: unknown): unknown[] =>
    typeof whole === "string" || Array.isArray(whole)
      ? Array.from({ length: whole.length + 1 }, (_, end) => whole.slice(0, end))
      : [];
  /** A generated history may have a wrong output, which some other beginning explains. So the outputs are tried too. */
  const others: { readonly [model: string]: (operations: readonly Operation[]) => readonly unknown[] } = {
    counter: (operations) =>
      [0, ...operations.map(({ output }) => Number(output))].flatMap((sum) =>
        all["counter"]!.map((by: any) => sum + by),
      ),
    log(operations) {
      const isAppended = (value: unknown) => operations.some(({ f, input }) => f === "append" && input === value);
      const entriesAt = (at: number, ...usual: unknown[]) => [
        ...usual,
        ...operations.flatMap(({ f, input, output }) =>
          f === "read" && input === at && output !== null && !isAppended(output) ? [output] : [],
        ),
      ];
      const starts = entriesAt(0, 7, 9).flatMap((a) =>
        entriesAt(1, 8, 9).flatMap((b) => entriesAt(2, 7, 0).map((c) => [a, b, c, ...Array(9).fill(0)])),
      );
      return [...starts, ...operations.map(({ output }) => output)].flatMap(pieces);
    },
    "kv-append": (operations) => ["unseen", ...operations.flatMap(({ output }) => pieces(output))],
  };
  const beginningsOf = (model: string, operations: readonly Operation[]): readonly unknown[] =>
    others[model]?.(operations) ?? all[model]!;

  const inSession = (a: Operation, b: Operation): boolean => a.client === b.client && a.returned < b.invoked;
  const orders: readonly (readonly [consistency: string, before?: typeof inSession])[] = [
    ["linearizable"],
    ["sequential", inSession],
  ];

  test.each(Object.keys(all))(
    "%s: 200 histories that began with anything are judged as trying every beginning does, or left open",
    (model) => {
      // It is taken that nobody appends again what was there at first.
      const plain = model === "log" ? unambiguous["log"]! : (objects as { readonly [name: string]: Told<any> })[model]!;
      let open = 0;
      const drawn = fc
        .constantFrom(...all[model]!.slice(0, 25))
        .chain((initial) => historyOf({ ...plain, initial }, { most: 6 }));
      fc.assert(
        fc.property(drawn, fc.constantFrom(...orders), (operations, [consistency, before]) => {
          fc.pre(isAnswered(operations));
          const { verdict } = check(operations, { model, initial: "unknown", consistency });
          if (verdict === "unknown") open += 1;
          else
            expect(verdict).toBe(
              beginningsOf(model, operations).some((state) => bruteForce(operations, state, rulesOf(plain), before))
                ? "pass"
                : "fail",
            );
        }),
        { numRuns: 200 },
      );
      expect(open).toBeLessThan(20);
    },
  );

  // What was put in is taken to have come from there, unless it was seen before.
  test.each(["queue", "stack", "priority-queue"])(
    "%s: 300 histories that began with something else than was put in",
    slow,
    (model) => {
      const plain = unambiguous[model]!;
      const lists = [[], [-2], [-2, -1], [-1, -2], [-2, -2], [-1, -1], [-2, -2, -1], [-2, -1, -2], [-1, -2, -2]].filter(
        (list) => model !== "priority-queue" || list.every((one, at) => at === 0 || one >= list[at - 1]!),
      );
      const seen = { pass: 0, fail: 0, unknown: 0 };
      fc.assert(
        fc.property(
          fc
            .constantFrom(...lists)
            .chain((initial) => historyOf({ ...plain, initial }, { most: 8, least: 4, open: 0 })),
          fc.constantFrom(...orders),
          (operations, [consistency, before]) => {
            const verdict = check(operations, { model, initial: "unknown", consistency, minimal: true });
            seen[verdict.verdict] += 1;
            expect(verify(verdict, operations, modelOf(model)).outcome).not.toBe("wrong");
            if (verdict.verdict === "fail")
              expect(lists.some((state) => bruteForce(operations, state, rulesOf(plain), before))).toBe(false);
          },
        ),
        { numRuns: 300 },
      );
      expect(Math.min(seen.pass, seen.fail, 30 - seen.unknown)).toBeGreaterThan(0);
    },
  );

  test("registers: generated histories", () => {
    fc.assert(
      fc.property(registerHistory(7, false), fc.constantFrom(...orders), (operations, [consistency, before]) => {
        fc.pre(isAnswered(operations));
        const holds = [null, 1, 2, 3, 4, "unseen"].some((state) =>
          bruteForce(operations, state, registerRules, before),
        );
        expect(check(operations, { initial: "unknown", consistency }).verdict).toBe(holds ? "pass" : "fail");
      }),
      { numRuns: sampled(200, 6000) },
    );
  });

  const event = (process: number, type: HistoryEvent["type"], f: string, value: unknown): HistoryEvent => ({
    process,
    client: `c${process}`,
    type,
    f,
    key: "",
    value,
    time: 0,
  });
  const ran = (...calls: readonly (readonly [f: string, input: unknown, output: unknown])[]): HistoryEvent[] =>
    calls.flatMap(([f, input, output]) => [event(1, "invoke", f, input), event(1, "ok", f, output)]);

  test("what comes out of a queue and nobody put in was there, before all that was put in", () => {
    const verdict = check(ran(["enqueue", 3, null], ["dequeue", null, 1], ["dequeue", null, 2], ["dequeue", null, 3]), {
      initial: "unknown",
    });
    expect([verdict.verdict, verdict.initial]).toEqual(["pass", [{ part: "", value: [1, 2] }]]);
    expect(
      check(ran(["enqueue", 3, null], ["dequeue", null, 3], ["dequeue", null, 1]), { initial: "unknown" }).verdict,
    ).toBe("fail");
  });

  test("a refutation that hangs on it says how to say it, and one that does not says nothing", () => {
    const cut = check(ran(["read", null, 5], ["write", 6, 6], ["read", null, 6]));
    expect([cut.verdict, cut.hint]).toEqual([
      "fail",
      "This result depends on the initial state. Set it with `--initial 5`, or use `--initial unknown` to allow any.",
    ]);
    expect(check(ran(["write", 6, 6], ["read", null, null])).hint).toBeUndefined();
    // A run of ours began with nothing, and is wrong if it found something else.
    expect(check(operationsOf(ran(["read", null, 5])).map((one) => ({ ...one, invokeEvent: 3 }))).hint).toBeUndefined();
  });
});

describe("transactions that began with something", () => {
  const event = (
    process: number,
    type: HistoryEvent["type"],
    value: readonly (readonly [string, string, unknown])[],
  ): HistoryEvent => ({
    process,
    client: `c${process}`,
    type,
    f: "txn",
    key: "",
    value: type === "invoke" ? value.map(([f, key, one]) => [f, key, f === "r" ? null : one]) : value,
    time: 0,
  });
  const ran = (...values: readonly (readonly (readonly [string, string, unknown])[])[]): HistoryEvent[] =>
    values.flatMap((value, at) => [event(at, "invoke", value), event(at, "ok", value)]);

  test.each([
    [
      "list-append",
      [1, 2],
      ran([["r", "x", [1, 2]]], [["append", "x", 3]], [["r", "x", [1, 2, 3]]]),
      ran([["r", "x", [1, 2]]], [["append", "x", 3]], [["r", "x", [3]]]),
    ],
    [
      "rw-register",
      5,
      ran([["r", "x", 5]], [["w", "x", 6]], [["r", "x", 6]]),
      ran([["r", "x", 5]], [["w", "x", 6]], [["r", "x", 5]]),
    ],
  ] as const)("%s, from %j: named, unknown, or with a hint", (model, initial, good, bad) => {
    expect(check(good, { model }).hint).toContain("`--initial unknown`");
    for (const known of [initial, "unknown"]) {
      const [right, wrong] = [good, bad].map((history) => {
        const verdict = check(history, { model, initial: known, minimal: true });
        return [
          verdict.verdict,
          verifyTransactions(verdict, transactionsOf(asIfNew(history, verdict.initial!, model), undefined, model))
            .outcome,
        ];
      });
      expect([right, wrong]).toEqual([
        ["pass", "verified"],
        ["fail", "verified"],
      ]);
    }
    expect(check(good, { model, initial: model === "list-append" ? [9] : 9 }).verdict).toBe("fail");
  });
});

describe("a read of an unwritten value that hides another anomaly", () => {
  const completed = (f: string, rows: readonly (readonly [value: unknown, result?: unknown, f?: string])[]) =>
    rows.flatMap(([value, result = value, name = f]) => [
      { process: 0, type: "invoke", f: name, value },
      { process: 0, type: "ok", f: name, value: result },
    ]) as never;
  const read = (value: number) => [null, value, "read"] as const;
  const txn = (f: string, value: number) => [[[f, "x", f === "r" ? null : value]], [[f, "x", value]]] as const;

  test.each([false, true])("gets a hint only if an initial state explains it (minimal: %s)", (minimal) => {
    const ofRegister = (...rows: Parameters<typeof completed>[1]) => check(completed("write", rows), { minimal });
    expect(ofRegister(read(7), [1], [2], read(1)).hint).toContain("--initial unknown");
    expect(ofRegister([1], read(7))).not.toHaveProperty("hint");

    const ofTransactions = (...rows: Parameters<typeof completed>[1]) =>
      check(completed("txn", rows), { minimal, model: "rw-register" });
    const hiding = ofTransactions(txn("r", 7), txn("w", 1), txn("w", 2), txn("r", 1));
    expect([hiding.failure?.anomaly, hiding.hint]).toEqual([
      "garbage-read",
      expect.stringContaining("--initial unknown"),
    ]);
  });
});
