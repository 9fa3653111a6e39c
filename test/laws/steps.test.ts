/** The list of steps depends on a run's events alone: not on its title, and not on who reads them. */
import { expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { summaryOf } from "../../sim/diagnose/failure/summary.ts";
import { runAlone } from "../../sim/app/run/run.ts";
import type { Moment } from "../../sim/explain/list/moment.ts";
import { RunSteps } from "../../sim/explain/list/run-steps.ts";
import { declarationsOf } from "../../sim/run/declarations.ts";
import { headerOf } from "../../sim/run/header.ts";
import type { RunResult } from "../../sim/result/result.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import { readTrace } from "../../sim/trace/decode.ts";
import { slow } from "../cases.ts";
import { ordinaryScenario, testedProtocols } from "../registry.ts";
import { bundledContext } from "../scenario/bundled.ts";

function simulate(name: string, text: string) {
  const scenario = parseScenario(`name: ${name}\n${text}`, bundledContext);
  const declarations = declarationsOf(scenario.protocol);
  const lists = [true, false].map((hasDetails) => new RunSteps(headerOf(scenario), declarations, { hasDetails }));
  const chunks: Uint8Array[] = [];
  const { result } = runAlone(scenario, {
    purpose: "report",
    sinks: lists,
    write: (bytes) => void chunks.push(bytes.slice()),
  });
  const [whole, ofReport] = lists.map((list) => list.finish(result));
  const trace = readTrace(Buffer.concat(chunks));
  const stored = trace.footer.result as RunResult;
  const again = new RunSteps(trace.header, declarations);
  trace.forEach(again);
  const { steps, focus } = summaryOf(trace, stored, { protocol: scenario.protocol, counterexample: () => [] });
  return { whole: whole!, ofReport: ofReport!, ofTrace: again.finish(stored), ofReplay: { steps, focus } };
}

test.each(testedProtocols)(
  "%s has the same steps under any title, in its run, its trace and its replay",
  slow,
  (name) => {
    // A title with the words of all its events used to select them.
    const title = Object.keys(protocols[name]!.events ?? {}).join(" ") || "Leader";
    for (const text of [ordinaryScenario(name), ordinaryScenario(name).replace("40/s", "10/s")]) {
      const { whole, ofReport, ofTrace, ofReplay } = simulate("Trial", text);
      expect(whole.moments.length).toBeGreaterThan(1);
      expect(ofTrace).toEqual(whole);
      // With details, a harm or a step-down has more clauses.
      const shapeOf = ({ text, clause: _, ...rest }: Moment) => ({
        ...rest,
        ...(rest.kind !== "outage" && rest.effect !== "stepDown" && !rest.severity && { text }),
      });
      expect(ofReport.moments.map(shapeOf)).toEqual(whole.moments.filter(({ isDetail }) => !isDetail).map(shapeOf));
      const titled = simulate(title, text);
      expect([titled.whole, titled.ofReplay]).toEqual([whole, ofReplay]);
    }
  },
);

test("every bundled protocol declares its events", () => {
  expect(Object.keys(protocols).filter((name) => declarationsOf(protocols[name]!).showsNewEvents)).toEqual([]);
});
