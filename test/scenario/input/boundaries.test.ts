// @module-tag extended
/** No value of an option or of a fault's parameter may cause an internal error: it is rejected, or the run has a verdict. */
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { faultKinds, scenarioShape } from "../../../sim/scenario/format/index.ts";
import type { FieldsShape, FileShape } from "../../../sim/scenario/reading/shape.ts";
import { sampled } from "../../cases.ts";
import { attempt } from "../attempt.ts";
import { boundaryValues } from "./boundary-values.ts";
import { mistakes } from "../support.ts";
import { isTested } from "../../registry.ts";

const STEPS = 600;
const crash = { at: "300ms", for: "400ms", crash: "random" };

/** A seeded sample in `npm test`; all of them in the nightly run. */
function sample<Item>(items: readonly Item[], few: number): Item[] {
  const size = Math.min(items.length, sampled(Math.min(few, items.length), items.length));
  return (
    fc.sample(fc.shuffledSubarray([...items], { minLength: size, maxLength: size }), { seed: 1, numRuns: 1 })[0] ?? []
  );
}

function defects(scenarios: readonly object[]): string[] {
  return scenarios.flatMap((scenario) => {
    const { defect } = attempt(scenario, STEPS);
    return defect === undefined ? [] : [`${JSON.stringify(scenario)}: ${defect}`];
  });
}

describe("boundary values", () => {
  const withOptions = Object.entries(protocols).filter(
    ([name, { options = {} }]) => isTested(name) && Object.keys(options).length > 0,
  );

  test.each(withOptions)("in the options of %s", (protocol, { options: fields }) => {
    const base = { version: 1, protocol, duration: "2s", faults: [crash] };
    const values = boundaryValues({ type: "fields", fields: fields as FieldsShape["fields"] });
    expect(values.length).toBeGreaterThanOrEqual(Object.keys(fields as object).length);
    expect(defects(sample(values, 3).map((options) => ({ ...base, options })))).toEqual([]);
  });

  test.each(Object.entries(faultKinds))(
    "in the parameters of the fault %s",
    (kind, { params, beside, required = [] }) => {
      const fields = { [kind]: params, ...beside, for: { type: "durationRange" } } as FieldsShape["fields"];
      const values = boundaryValues({ type: "fields", fields, required: [kind, ...required] }) as object[];
      const base = {
        version: 1,
        protocol: "raft",
        duration: "1s",
        cpu: { perMessage: "10us" },
        workload: { rate: "20/s" },
      };
      const scenarios = sample(values, 2).map((fault) => ({ ...base, faults: [{ at: "400ms", ...fault }] }));
      expect(defects(scenarios)).toEqual([]);
    },
  );

  test.each(["network", "clocks", "disk", "cpu", "workload"])("under the key %s", (key) => {
    const values = boundaryValues(scenarioShape(protocols["raft"], []).fields[key] as FileShape);
    const base = { version: 1, protocol: "raft", duration: "1s", workload: { rate: "20/s" } };
    expect(defects(sample(values, 4).map((value) => ({ ...base, [key]: value })))).toEqual([]);
  });
});

describe("values that used to end in an internal error", () => {
  const longest = `${Number.MAX_SAFE_INTEGER}ns`;

  test.each([
    { options: { electionTimeout: longest } },
    { workload: { timeout: longest, retry: { after: longest } } },
    { faults: [{ at: "100ms", for: longest, crash: "n1" }] },
    { faults: [{ when: "election.won", after: longest, crash: "n1" }] },
  ])("a timeout past the end of virtual time never fires: %j", (rest) => {
    expect(attempt({ version: 1, protocol: "raft", duration: "1s", ...rest }, STEPS)).toEqual({ wasRejected: false });
  });

  test("a duration below a microsecond is rejected by the option's name", () => {
    const { wasRejected } = attempt({ protocol: "gossip-plumtree", options: { exchange: "500ns" } }, STEPS);
    expect(wasRejected).toBe(true);
    const lease = { type: "duration", default: 1e9 } as const;
    const protocol = { name: "kv", boot: () => ({}), onMessage: {}, onRequest: {}, options: { lease } };
    const using = { protocols: () => protocol, bundled: [protocol] };
    expect(mistakes("options: { lease: 999ns }", using)).toEqual([
      "3:19 `lease` must be 0 or at least 1us, found `999ns`",
    ]);
    expect([mistakes("options: { lease: 1us }", using), mistakes("options: { lease: 0s }", using)]).toEqual([[], []]);
  });

  test("a custom protocol's option may be shorter than a microsecond", () => {
    const options = { perByte: { type: "duration", default: 1e6 } } as const;
    const protocol = { name: "kv", boot: () => ({}), onMessage: {}, onRequest: {}, options };
    const using = { protocols: () => protocol, bundled: Object.values(protocols) };
    expect(mistakes("options: { perByte: 8ns }", using)).toEqual([]);
  });

  test("a clock cannot be moved past the end of virtual time", () => {
    const message = "this would move a clock by more than 104 days, the limit of virtual time";
    expect(mistakes(`clocks: { offset: ${longest} }`)).toEqual([`3:19 ${message}`]);
    expect(mistakes("faults: [{ every: 1s, skew: { nodes: n1, by: -11d } }]")).toEqual([`3:46 ${message}`]);
    expect(mistakes("faults: [{ every: 1s, skew: { nodes: n1, by: -10d } }]")).toEqual([]);
  });

  test("final reads must leave room for the workload", () => {
    expect(mistakes("duration: 1s\nworkload: { final: { after: 1ms } }")).toEqual([
      "4:20 the final reads need the last 1.001s of the run, which lasts only 1s",
    ]);
  });
});
