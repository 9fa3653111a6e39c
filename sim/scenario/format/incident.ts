/** `incident`: the public outage that a scenario imitates, with its fix. */
import type { AnyProtocol } from "../../protocol.ts";
import { DECLARED_METRIC, metricsFor, type MetricUnit } from "../../metrics/index.ts";
import type { FieldsShape, FileShape } from "../reading/shape.ts";
import { expect } from "./expect.ts";

/** A figure in the unit of its metric, as a report gives it. */
const figures: { readonly [Unit in MetricUnit]: FileShape } = {
  duration: { type: "duration" },
  ratio: { type: "ratio" },
  count: { type: "number" },
  bytes: { type: "number" },
  money: { type: "number" },
  number: { type: "number" },
};

export function incident(protocol: AnyProtocol | undefined): FieldsShape {
  const reported: { [name: string]: FileShape } = {
    note: { type: "text", summary: "Other facts from the report, as text." },
  };
  const fitted: { [name: string]: FileShape } = {};
  const known = metricsFor(protocol);
  for (const [name, { unit, summary }] of Object.entries(known)) {
    reported[name] = { ...figures[unit], summary };
    fitted[name] = { type: "text" };
  }
  // Which metrics a protocol declares, and in which unit, only that one knows.
  const others = { pattern: DECLARED_METRIC, shape: { type: "anything" }, shapeOf: () => undefined } as const;
  return {
    type: "fields",
    summary:
      "A real outage that the scenario reproduces. The scenario runs twice: as written, checked against `expect`, and with the fix.",
    required: ["date", "source", "cure"],
    fields: {
      date: { type: "text", summary: "The date of the outage, such as 2020-11-02." },
      source: { type: "text", summary: "The URL or title of the incident report." },
      reported: {
        type: "fields",
        noun: "metric",
        fields: reported,
        others,
        summary:
          "Figures from the report, by metric. They are printed next to this run's, so give only those that measure the same quantity.",
      },
      fitted: {
        type: "fields",
        noun: "metric",
        fields: fitted,
        others: { ...others, shape: { type: "text" } },
        summary:
          "Reported figures that the scenario was tuned to match, each with what was tuned: { writes.lost: the write rate }.",
      },
      differences: { type: "text", summary: "How the scenario differs from the real event." },
      cure: {
        type: "anything",
        summary: "The fix, as a map from setting paths to values: { options.preVote: true }.",
      },
      cured: {
        ...expect(protocol),
        summary: "Expectations for the run with the fix. Default: the protocol's guarantees.",
      },
    },
  };
}
