import { expect, test } from "vitest";
import { run } from "../../runs.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import { slow } from "../../cases.ts";
import { bundled, bundledContext } from "../bundled.ts";

test.each(bundled.filter(([, text]) => /^faults:/m.test(text)))("%s has no idle fault", slow, (_, text) => {
  const scenario = { ...parseScenario(text, bundledContext), expect: [], promised: undefined };
  const { remarks = [] } = run({ ...scenario, invariants: "off" }, { purpose: "search", strict: false }).result;
  expect(remarks.filter(({ kind }) => kind.startsWith("fault.")).map((one) => one.text)).toEqual([]);
});
