/** In a variant, a bundled name replaces the bundled rule, whatever the variant's other code says. */
import { describe, expect, test, vi } from "vitest";
import { protocols, run } from "../../sim/index.ts";
import { read } from "../house/source.ts";

const withRules = (base: any, rules: object) => ({ ...base, name: "mine", rules: { ...base.rules, ...rules } });

test.each(["multi-paxos", "viewstamped", "epaxos"])(
  "a wrong `execute` of %s runs, although `onStart` mentions it",
  (name) => {
    const base: any = protocols[name];
    function onStart(state: unknown, ctx: any): void {
      expect(typeof ctx.rules.execute).toBe("function");
      base.onStart(state, ctx);
    }
    const ignoresCommand = () => ({ type: "ok" });
    const script = [
      { at: "1s", client: "c1", write: "x", value: 7 },
      { at: "2s", client: "c1", read: "x" },
    ];
    const verdictOf = (rules: object) =>
      run({
        version: 2,
        protocol: { ...withRules(base, rules), onStart },
        workload: { script },
        expect: { linearizable: true },
      }).verdict;

    expect([verdictOf({}), verdictOf({ execute: ignoresCommand })]).toEqual(["pass", "fail"]);
  },
);

describe("a variant of the sibling store", () => {
  const base: any = protocols["quorum-store-siblings"];

  test("has its rules called only for a run's requests", () => {
    const names = ["written", "merge", "found", "acknowledged"];
    const spies = Object.fromEntries(names.map((name) => [name, vi.fn(base.rules[name])]));
    const calledWith = (workload: object): string[] => {
      run({ version: 2, protocol: withRules(base, spies), duration: "1s", workload, expect: { invariants: true } });
      return names.filter((name) => spies[name]!.mock.calls.length > 0);
    };

    expect(calledWith({ clients: 0 })).toEqual([]);
    expect(calledWith({ rate: "50/s", keys: 1 })).toEqual(names);
  });

  const droppingWriteIds =
    (rule: string) =>
    (...given: unknown[]) => {
      const { writes: _writes, history: _history, ...item } = base.rules[rule](...given);
      return item;
    };

  test("fails `converged` with the field's name, if only `written` drops the write IDs", () => {
    const { expectations } = run({
      version: 2,
      protocol: withRules(base, { written: droppingWriteIds("written") }),
      duration: "4s",
      workload: { script: [{ at: "1s", client: "c1", replace: "k1" }] },
      expect: { converged: true },
    });
    expect(expectations).toContainEqual(
      expect.objectContaining({ name: "converged", verdict: "fail", detail: expect.stringContaining("k1.writes") }),
    );
  });

  test("fails `eventual` under retries, if `written` and `merge` drop them", () => {
    const scenario = read("test/protocols/mutant-histories/quorum-store/carts.yaml");
    const failuresOf = (rules: object): string[] => {
      const { expectations } = run(scenario, { protocols: { "quorum-store-siblings": withRules(base, rules) } });
      return expectations.filter(({ verdict }) => verdict !== "pass").map(({ name }) => name);
    };

    expect(failuresOf({})).toEqual([]);
    expect(failuresOf({ written: droppingWriteIds("written"), merge: droppingWriteIds("merge") })).toEqual([
      "eventual",
    ]);
  });
});
