import { describe, expect, it, test } from "vitest";
import { check, isolationLevels, readHistory } from "../../sim/check/index.ts";
import { formatHistory, type HistoryEvent } from "../../sim/check/history.ts";
import { run } from "../../sim/index.ts";
import type { Step } from "../../sim/protocol.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import { bundledContext } from "./bundled.ts";
import { mistakesIn } from "./support.ts";

const head = "version: 1\nprotocol: raft\n";
const wrong = (rest: string): string[] => mistakesIn(head + rest, bundledContext).map(({ line, column, message }) => `${line}:${column} ${message}`);
const of = (rest: string): ReturnType<typeof parseScenario> => parseScenario(head + rest, bundledContext);

/** A run of three seconds with 200 transactions a second. */
const outcome = (txn: object, more: object = {}): readonly HistoryEvent[] => {
  const result = run({ version: 1, protocol: "raft", seed: 5, duration: "3s", workload: { clients: 4, rate: "200/s", keys: { count: 3 }, operations: { txn: 100 }, txn, until: "2s" }, expect: { strictSerializable: true }, ...more });
  expect(result.expectations.filter(({ verdict }) => verdict !== "pass")).toEqual([]);
  return result.history;
};
const stepsOf = (history: readonly HistoryEvent[], type = "invoke"): Step[][] => history.filter((event) => event.type === type).map(({ value }) => value as Step[]);

describe("a workload of transactions", () => {
  it("has from one to four steps of which half read, unless the file says otherwise; what it means is said by its protocol first", () => {
    expect(of("workload: { operations: { txn: 1 } }").world.workload.transactions).toEqual({ length: [1, 4], reads: 0.5, write: "append" });
    expect(of("workload: { operations: { txn: 1 } }").model).toBe("list-append");
    expect(of("workload: { operations: { txn: 1 }, txn: { length: 3, reads: 10%, model: rw-register } }").world.workload.transactions).toEqual({ length: [3, 3], reads: 0.1, write: "w" });
    expect(of("workload: { operations: { txn: 1 }, txn: { model: rw-register } }").model).toBe("rw-register");
  });

  it("is none where nothing is said of it: the usual operations are single ones", () => {
    const { model, world } = of("workload: { clients: 2 }");
    expect([model, world.workload.operations.map(({ f }) => f), world.workload.transactions]).toEqual(["kv", ["read", "write"], undefined]);
  });

  it("is meant by a misspelt `txn` too: its settings and levels are no mistakes of their own", () => {
    expect(wrong("workload: { operations: { ttxn: 100 }, txn: { length: 2 } }\nexpect: { serializable: true }\n")).toEqual([
      expect.stringMatching(/^3:27 the protocol does not support the operation `ttxn`, did you mean `txn`\?$/),
    ]);
  });

  test("lists: lengths and shares are as asked, every key occurs, and no value is appended twice", () => {
    const all = stepsOf(outcome({ length: "2..5", reads: "30%" }));
    expect(all.length).toBeGreaterThan(300);
    expect([...new Set(all.map(({ length }) => length))].sort()).toEqual([2, 3, 4, 5]);
    const steps = all.flat();
    const reads = steps.filter(([f]) => f === "r").length / steps.length;
    expect(Math.abs(reads - 0.3)).toBeLessThan(0.05);
    expect([...new Set(steps.map(([, key]) => key))].sort()).toEqual(["k1", "k2", "k3"]);
    const written = steps.flatMap(([f, , value]) => (f === "append" ? [value] : []));
    expect(new Set(written).size).toBe(written.length);
    expect(steps.every(([f, , value]) => (f === "r") === (value === null))).toBe(true);
  });

  test("registers are written, and read as they were written last", () => {
    const history = outcome({ model: "rw-register" });
    expect(new Set(stepsOf(history).flat().map(([f]) => f))).toEqual(new Set(["r", "w"]));
    expect(stepsOf(history, "ok").flat().some(([f, , value]) => f === "r" && typeof value === "number")).toBe(true);
  });

  test("a transaction sees what its own steps before have done", () => {
    const own = stepsOf(outcome({ length: 4, reads: "50%" }), "ok").filter((steps) => steps.some(([f, key, value], at) => f === "append" && steps.slice(at).some(([g, other, list]) => g === "r" && other === key && (list as number[]).includes(value as number))));
    expect(own.length).toBeGreaterThan(20);
  });

  test("the history comes back from its lines as it was, and is judged as its scenario judged it", () => {
    const history = outcome({});
    const recording = readHistory(history.map(formatHistory).join("\n"));
    expect(recording.model).toBe("list-append");
    expect(recording.history.map(({ event: _, ...rest }) => rest)).toEqual(history.map(({ event: _, ...rest }) => rest));
    for (const level of Object.keys(isolationLevels)) expect([level, check(recording.history, { model: "list-append", consistency: level }).verdict]).toEqual([level, "pass"]);
  });

  it.each([
    ["workload: { operations: { txn: 50, read: 50 } }", "3:25 `txn` cannot be mixed with other operations"],
    ["workload: { operations: { txn: 50, read: 50 } }\nexpect: { serializable: true }", "3:25 `txn` cannot be mixed with other operations"],
    ["workload: { txn: { length: 2 } }", "3:13 `txn` configures transactions, but this workload has none"],
    ["workload: { operations: { txn: 1 }, txn: { length: 0..2 } }", "3:52 `0..2` is too small: the minimum is 1"],
    ["workload: { operations: { txn: 1 }, txn: { length: 4..2 } }", "3:52 the range `4..2` is reversed"],
    ["workload: { operations: { txn: 1 }, txn: { length: 101 } }", "3:52 `101` is too large: the maximum is 100"],
    ["workload: { operations: { txn: 1 }, txn: { length: many } }", "3:52 expected a whole number, or a range such as 1..4, found `many`"],
    ["workload: { operations: { txn: 1 }, txn: { model: kv } }", "3:51 expected list-append or rw-register, found `kv`"],
    ["workload: { operations: { txn: 1 }, txn: { lenght: 2 } }", "3:44 unknown key `lenght`, did you mean `length`?"],
    ["workload: { operations: { txn: 1 } }\nexpect: { linearizable: true }", "4:25 linearizable applies to single operations, but this workload runs transactions"],
    ["expect: { serializable: true }", "3:25 serializable applies to transactions, but this workload has none"],
  ])("%s", (text, ...expected) => expect(wrong(text)).toEqual(expected));

  it("is refused where the protocol serves none", () => {
    const text = "version: 1\nprotocol: lww-register\nworkload: { txn: { length: 2 } }\nexpect: { serializable: true }\n";
    expect(mistakesIn(text, bundledContext).map(({ message }) => message)).toEqual(["the protocol lww-register does not support transactions", "serializable applies to transactions, but this workload has none"]);
  });
});

describe("a script of transactions", () => {
  const script = (items: string): string => `workload: { script: [${items}] }`;

  it("says what each step does, and to which key; its steps say what they mean", () => {
    const { model, world } = of(script("{ at: 1s, client: c1, txn: [r k1, w k2], to: n2 }, { at: 500ms, client: c2, txn: [r k1] }"));
    expect(model).toBe("rw-register");
    expect(world.workload.script).toEqual([
      { at: 500_000_000, client: 1, f: "txn", key: "", steps: [["r", "k1"]] },
      { at: 1_000_000_000, client: 0, f: "txn", key: "", steps: [["r", "k1"], ["w", "k2"]], to: 1 },
    ]);
  });

  test("what it writes is unique, and its reads see it", () => {
    const { history } = run({ version: 1, protocol: "raft", duration: "3s", workload: { script: ["1s", "2s"].map((at) => ({ at, client: "c1", txn: ["append k1", "append k1", "r k1"] })) }, expect: { strictSerializable: true } });
    expect(stepsOf(history, "ok")).toEqual([
      [["append", "k1", 1], ["append", "k1", 2], ["r", "k1", [1, 2]]],
      [["append", "k1", 3], ["append", "k1", 4], ["r", "k1", [1, 2, 3, 4]]],
    ]);
  });

  it.each([
    ["{ at: 1s, client: c1, txn: [read k1] }", "3:50 expected a step such as `r k1`, `append k1` or `w k1`, found `read k1`"],
    ["{ at: 1s, client: c1, txn: [append k1, w k2] }", "3:61 `w` cannot be mixed with list-append steps"],
    ["{ at: 1s, client: c1, txn: [r k1] }, { at: 2s, client: c1, read: k1 }", "3:59 a single operation cannot be mixed with transactions"],
    ["{ at: 1s, client: c1, txn: r k1 }", "3:49 expected a list, found `r k1`"],
  ])("%s", (items, ...expected) => expect(wrong(script(items))).toEqual(expected));
});

describe("the versions that Raft reports of transactions", () => {
  const LEVELS = ["strictSerializable", "serializable", "snapshotIsolation"];
  const stale = { options: { mutant: "local-reads" }, nodes: 5, faults: [{ at: "500ms", for: "1200ms", isolate: "leader" }],
    expect: {}, guarantees: "off" };
  /** Verdicts with what is reported, and without. */
  const both = (history: readonly HistoryEvent[], model: string, consistency: string, budget?: number): [string, string | undefined, string] => {
    const white = check(history, { model, consistency, budget });
    return [white.verdict, white.basis, check(history, { model, consistency, budget, versions: "ignore" }).verdict];
  };

  test("are one for each step, the index of the entry that wrote what it read or wrote", () => {
    const { history } = run({ version: 1, protocol: "raft", nodes: 1, duration: "3s", workload: { script: ["1s", "2s"].map((at) => ({ at, client: "c1", txn: ["r k1", "append k1", "r k2"] })) }, expect: { strictSerializable: true } });
    // Before the first stands the no-op of the leader's term.
    expect(history.flatMap(({ type, version }) => (type === "ok" ? [version] : []))).toEqual([[0, 2, 0], [2, 3, 0]]);
  });

  test.each([
    ["as it is", "pass", { length: "1..3" }, {}],
    ["whose leader reads locally", "fail", { length: "1..2", reads: "90%" }, stale],
  ])("lists of Raft %s get the same verdict with and without them", (_, strict, txn, more) => {
    const history = outcome(txn, more);
    expect(both(history, "list-append", LEVELS[0]!)[0]).toBe(strict);
    for (const level of LEVELS) {
      const [white, basis, black] = both(history, "list-append", level);
      expect([level, white]).toEqual([level, black]);
      expect(basis).toBe(white === "pass" ? "versions reported by the protocol" : undefined);
    }
  });

  test("of registers they decide what a search could not within its budget", () => {
    const history = outcome({ model: "rw-register", length: "1..3", reads: "30%" }, { expect: {}, workload: { clients: 8, rate: "300/s", keys: { count: 2 }, operations: { txn: 1 }, txn: { model: "rw-register", length: "1..3", reads: "30%" }, until: "2s" } });
    expect(both(history, "rw-register", "serializable", 1)).toEqual(["pass", "versions reported by the protocol", "unknown"]);
  });

  test.each([["list-append"], ["rw-register"]])("that are not true change no verdict of %s that the clients' view gives", (model) => {
    const honest = outcome({ model, length: "1..3" });
    const lying = honest.map((event) => (event.version === undefined ? event : { ...event, version: (event.version as number[]).map((version) => -version) }));
    for (const level of LEVELS) {
      const [white, basis, black] = both(lying, model, level);
      expect([level, white, black]).toEqual([level, "pass", "pass"]);
      expect(basis).not.toBe("versions reported by the protocol");
    }
  });
});
