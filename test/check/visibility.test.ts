/** The checkers of replicated types, against a search over every visibility relation of a small history. */
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { check, type Operation } from "../../sim/check/index.ts";
import { cases, dated, slow } from "../cases.ts";

type Call = readonly [client: number, f: string, value: unknown, more?: Partial<Operation>];

/** One after another, unless a call has its own `returned`. */
const historyOf = (calls: readonly Call[]): Operation[] =>
  calls.map(([client, f, value, more], index) => ({
    ...{ index, process: index, client: `c${client}`, f, key: "k", outcome: "ok" },
    ...{ input: f === "read" ? null : value, output: value, invoked: 10 * index, returned: 10 * index + 1 },
    ...{ invokedAt: 0, returnedAt: 0, invokeEvent: -1, returnEvent: -1, ...more },
  }));

const subsets = <T>(items: readonly T[]): T[][] =>
  items.reduce<T[][]>((all, item) => all.flatMap((some) => [some, [...some, item]]), [[]]);
const orders = <T>(items: readonly T[]): T[][] =>
  items.length === 0 ? [[]] : items.flatMap((one, at) => orders(items.toSpliced(at, 1)).map((rest) => [one, ...rest]));
const precedes = (a: Operation, b: Operation): boolean => a.client === b.client && a.returned < b.invoked;
const sorted = (values: readonly unknown[]): unknown[] => [...new Set(values)].sort();

type Saw = (later: Operation, earlier: Operation) => boolean;
const isRemoved = (add: Operation, all: readonly Operation[], saw: Saw): boolean =>
  all.some((one) => one.f === "remove" && one.input === add.input && saw(one, add));
const adds = (all: readonly Operation[]): Operation[] => all.filter(({ f }) => f === "add");
const inputs = (some: readonly Operation[]): unknown[] => some.map(({ input }) => input);

/** The values that each type allows, given the visible updates and what each of those saw. */
const specifications: Record<string, (all: readonly Operation[], saw: Saw) => unknown[]> = {
  set: (all, saw) => [sorted(inputs(adds(all).filter((add) => !isRemoved(add, all, saw))))],
  "2p-set": (all, saw) => [
    sorted(inputs(adds(all))).filter((x) => !adds(all).some((add) => add.input === x && isRemoved(add, all, saw))),
  ],
  "mv-register": (all, saw) => [sorted(inputs(all.filter((write) => !all.some((other) => saw(other, write)))))],
  log: (all, saw) =>
    orders(all)
      .filter((order) => order.every((one, at) => !order.slice(at).some((later) => saw(one, later))))
      .map(inputs),
  counter: (all) => [all.reduce((sum, { input }) => sum + Number(input), 0)],
};

/** Every visibility among the updates that contains session order, and fits some order of their effects. */
function* visibilities(updates: readonly Operation[], mustPrecede: typeof precedes): Generator<Saw> {
  for (const order of orders(updates)) {
    const pairs = order.flatMap((one, at) => order.slice(at + 1).map((later) => [one, later] as const));
    if (pairs.some(([a, b]) => mustPrecede(b, a))) continue;
    for (const chosen of subsets(pairs.filter(([a, b]) => !precedes(a, b))))
      yield (later, earlier) => precedes(earlier, later) || chosen.some(([a, b]) => a === earlier && b === later);
  }
}

const verdictOf = (model: string, consistency: string, ...calls: readonly Call[]): string =>
  check(historyOf(calls), { model, consistency }).verdict;

describe("eventual", () => {
  const update = fc.record({ client: fc.nat(2), isAdd: fc.boolean(), x: fc.nat(1), lasts: fc.nat(5) });
  const FINAL = { invoked: 100, returned: 101 };

  test.each(Object.keys(specifications))(
    "of a %s allows exactly the final values of some visibility",
    slow,
    (model) => {
      const property = fc.property(fc.array(update, { minLength: 2, maxLength: 4 }), (steps) => {
        const calls = steps.map(({ client, isAdd, x, lasts }, at): Call => {
          const end = [{ outcome: "info", returned: Infinity } as const, { returned: 10 * at + 15 }][lasts] ?? {};
          if (model.endsWith("set")) return [client, isAdd ? "add" : "remove", x, end];
          if (model === "counter") return [client, "add", isAdd ? x + 1 : -1, end];
          return [client, model === "log" ? "append" : "write", `v${at}`, end];
        });
        const updates = historyOf(calls);
        const allowed = new Set<string>();
        for (const dropped of subsets(updates.filter(({ outcome }) => outcome === "info"))) {
          const applied = updates.filter((one) => !dropped.includes(one));
          for (const saw of visibilities(applied, (a, b) => a.returned < b.invoked))
            for (const value of specifications[model]!(applied, saw)) allowed.add(JSON.stringify(value));
        }
        const sets = subsets(sorted(inputs(updates)));
        for (const value of model === "counter" ? [-2, -1, 0, 1, 2, 3] : model === "log" ? sets.flatMap(orders) : sets)
          expect([value, verdictOf(model, "eventual", ...calls, [9, "read", value, FINAL])]).toEqual([
            value,
            allowed.has(JSON.stringify(value)) ? "pass" : "fail",
          ]);
      });
      fc.assert(property, { numRuns: cases(model === "log" ? 6 : 30), seed: dated(1) });
    },
  );

  test("a remove certainly saw what its replica had returned, unless the add was retried", () => {
    const on = (servedBy: string, timesReceived = 1) => ({ notes: { servedBy, timesReceived } });
    const kept = (level: string, remover: string, copies = 1): string =>
      verdictOf(
        "set",
        level,
        [0, "add", 1, on("a", copies)],
        [1, "read", [1], on("b")],
        [1, "remove", 1, on(remover)],
        [2, "read", [1]],
      );
    expect(["a", "b", "c"].map((replica) => kept("eventual", replica))).toEqual(["fail", "fail", "pass"]);
    expect([kept("eventual", "b", 2), kept("eventual(causal)", "c")]).toEqual(["pass", "fail"]);
  });

  test("final reads must agree, even if each alone is allowed", () => {
    expect(verdictOf("set", "eventual", [0, "add", 1], [1, "remove", 1], [2, "read", [1]], [3, "read", []])).toBe(
      "fail",
    );
  });

  test("a register may keep an older value, unless a stricter level orders the writes", () => {
    const verdicts = (...between: readonly Call[]): string[] =>
      ["eventual", "eventual(causal)", "eventual(realTime)"].map((level) =>
        verdictOf("kv", level, [0, "write", 1], ...between, [1, "write", 2], [2, "read", 1]),
      );
    expect(verdicts()).toEqual(["pass", "pass", "fail"]);
    expect(verdicts([1, "read", 1])).toEqual(["pass", "fail", "fail"]);
  });

  test("any other model takes concurrent updates in either order", () => {
    const after = (second: number): string =>
      verdictOf(
        "kv-append",
        "eventual",
        [0, "append", "a"],
        [second, "append", "b"],
        [2, "get", "ba", { input: null }],
      );
    expect([after(1), after(0)]).toEqual(["pass", "fail"]);
  });
});

describe.each(["readYourWrites", "monotonicReads", "monotonicWrites", "writesFollowReads"])("%s", (level) => {
  function holds(model: string, history: readonly Operation[]): boolean {
    const reads = history.filter(({ f }) => f === "read");
    const updates = history.filter(({ f }) => f !== "read");
    const before = (one: Operation, some: readonly Operation[]) => some.filter((other) => precedes(other, one));
    const search = (views: ReadonlyMap<Operation, Operation[]>, saw: Saw): boolean => {
      const read = reads[views.size];
      if (read === undefined) return true;
      const seenBefore = (one: Operation): Operation[] => before(one, reads).flatMap((other) => views.get(other)!);
      return subsets(updates.filter(({ invoked }) => invoked < read.returned)).some((view) => {
        const known = [...view, ...seenBefore(read)];
        const required = {
          readYourWrites: before(read, updates),
          monotonicReads: seenBefore(read),
          monotonicWrites: known.flatMap((update) => before(update, updates)),
          writesFollowReads: known.flatMap(seenBefore),
        }[level]!;
        const isExplained = String(specifications[model]!(view, saw)[0]) === String(read.output);
        return (
          isExplained && required.every((one) => view.includes(one)) && search(new Map(views).set(read, view), saw)
        );
      });
    };
    const hasRemovals = updates.some(({ f }) => f !== "add");
    // A session stays with one replica, so its update sees what it has read.
    const seesItsReads = (saw: Saw): boolean =>
      updates.every((update) =>
        before(update, reads).every(({ output }) =>
          updates.every((put) => put.f === "remove" || !(output as unknown[]).includes(put.input) || saw(update, put)),
        ),
      );
    const all = hasRemovals
      ? [...visibilities(updates, (a, b) => a.index < b.index)].filter(seesItsReads)
      : [() => false];
    return all.some((saw) => search(new Map(), saw));
  }

  const step = fc.record({ client: fc.nat(1), isRead: fc.boolean(), bits: fc.nat(15) });

  test.each([
    ["a grow-only set", "set", true],
    ["a set with removes", "set", false],
    ["siblings", "mv-register", false],
    ["a counter", "counter", false],
  ])("of %s fails only if no visibility explains the reads", (name, model, isExact) => {
    let violations = 0;
    let found = 0;
    const histories = fc.sample(fc.noBias(fc.array(step, { minLength: 6, maxLength: 8 })), {
      numRuns: cases(60),
      seed: 1,
    });
    for (const steps of histories) {
      const added: number[] = [];
      let updates = 0;
      const calls = steps.map(({ client, isRead, bits }): Call => {
        const some = added.filter((_, at) => (bits >> at) & 1);
        if ((isRead && updates > 0) || ++updates > 3)
          return [client, "read", model === "counter" ? some.reduce((a, b) => a + b, 0) : some];
        if (name.endsWith("removes") && added.length > 0 && bits > 9) return [client, "remove", bits % added.length];
        added.push(model === "counter" ? [1, 1, 3, -1][bits % 4]! : added.length);
        return [client, model === "mv-register" ? "write" : "add", added.at(-1)];
      });
      const isValid = holds(model, historyOf(calls));
      const verdict = verdictOf(model, `${level}(realTime)`, ...calls);
      if (isValid || isExact) expect(verdict, JSON.stringify(calls)).toBe(isValid ? "pass" : "fail");
      if (isValid) expect(verdictOf(model, level, ...calls)).toBe("pass");
      violations += Number(!isValid);
      found += Number(verdict === "fail");
    }
    expect(found, `of ${violations} violations`).toBeGreaterThan(0);
  });
});

test("under monotonicWrites, a list keeps each session's order, and a session's writes bind across keys", () => {
  const appends: Call[] = [
    [0, "append", "a"],
    [0, "append", "b"],
  ];
  const lists = [["a"], ["a", "b"], ["b"], ["b", "a"]];
  const verdicts = lists.map((list) => verdictOf("log", "monotonicWrites", ...appends, [1, "read", list]));
  expect(verdicts).toEqual(["pass", "pass", "fail", "fail"]);
  const other = { key: "other" };
  expect(
    verdictOf("set", "monotonicWrites", [0, "add", 1], [0, "add", 2, other], [1, "read", [2], other], [1, "read", []]),
  ).toBe("fail");
});
