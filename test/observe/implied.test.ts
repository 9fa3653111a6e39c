import { expect, test } from "vitest";
import type { Verdict, VerdictKind } from "../../sim/check/verdict.ts";
import { LevelVerdicts } from "../../sim/observe/checks/rules/implied.ts";

function asked(answers: { readonly [level: string]: VerdictKind }): {
  readonly verdicts: string[];
  readonly judged: string[];
} {
  const judged: string[] = [];
  const levels = new LevelVerdicts(Object.keys(answers), (level): Verdict => {
    judged.push(level);
    return {
      verdict: answers[level] as VerdictKind,
      consistency: level,
      model: "kv",
      algorithm: "",
      operations: 3,
      explored: 9,
      detail: "",
    };
  });
  return { verdicts: Object.keys(answers).map((level) => levels.of(level).verdict), judged };
}

test("what follows from a stronger level that holds is not looked for, wherever it stands", () => {
  expect(asked({ readYourWrites: "fail", linearizable: "pass", monotonicReads: "fail" })).toEqual({
    verdicts: ["pass", "pass", "pass"],
    judged: ["linearizable"],
  });
});

test("where the stronger level fails, or nobody knows, the weaker one is judged by itself", () => {
  expect(asked({ readYourWrites: "pass", linearizable: "fail" })).toEqual({
    verdicts: ["pass", "fail"],
    judged: ["linearizable", "readYourWrites"],
  });
  expect(asked({ linearizable: "unknown", monotonicReads: "fail" })).toEqual({
    verdicts: ["unknown", "fail"],
    judged: ["linearizable", "monotonicReads"],
  });
});

test("a level that does not follow is judged, too", () => {
  expect(asked({ linearizable: "pass", "boundedStaleness(5ms)": "fail" }).judged).toEqual([
    "linearizable",
    "boundedStaleness(5ms)",
  ]);
});
