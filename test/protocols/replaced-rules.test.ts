/** In a variant, a bundled name replaces the bundled rule, whatever the variant's other code says. */
import { describe, expect, test, vi } from "vitest";
import { protocols, run } from "../../sim/index.ts";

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
    const spies = Object.fromEntries(names.map((name) => [name, vi.fn<() => unknown>(base.rules[name])]));
    const calledWith = (workload: object): string[] => {
      run({ version: 2, protocol: withRules(base, spies), duration: "1s", workload, expect: { invariants: true } });
      return names.filter((name) => spies[name]!.mock.calls.length > 0);
    };

    expect(calledWith({ clients: 0 })).toEqual([]);
    expect(calledWith({ rate: "50/s", keys: 1 })).toEqual(names);
  });

  test.each([
    ["written", "writes"],
    ["written", "history"],
    ["merge", "writes"],
    ["merge", "history"],
  ])("fails with the reason, if its `%s` drops `%s`", (rule, field) => {
    function dropping(...given: unknown[]): object {
      const { [field]: _dropped, ...item } = base.rules[rule](...given);
      return item;
    }
    const result = run({
      version: 2,
      protocol: withRules(base, { [rule]: dropping }),
      duration: "1s",
      workload: { rate: "50/s", keys: 1 },
      expect: { invariants: true },
    });

    expect(result.verdict).toBe("fail");
    expect(result.violations[0]?.message).toContain("the rules `written` and `merge` must keep");
  });
});
