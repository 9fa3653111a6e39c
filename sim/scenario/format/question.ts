/** `question`: what a scenario answers. */
import type { FieldsShape } from "../reading/shape.ts";

export const question: FieldsShape = {
  type: "fields",
  summary: "A question that the scenario answers. `splitbrain list questions` lists the bundled ones.",
  required: ["asks", "answer"],
  fields: {
    asks: { type: "text", summary: "The question." },
    answer: {
      type: "text",
      summary:
        "The answer, with metrics in braces. `{latency.max}` prints a value, `{writes.lost write|writes}` adds the singular or plural, and `{writes.lost? Yes|No}` prints the first text if the value is above zero and the second if not. If an expectation on a quoted metric fails, your sentence may be wrong, so the report prints only the value: `In this run, writes.lost was 0.` Use the `?` form to word both outcomes yourself.",
    },
    change: {
      type: "anything",
      summary:
        "Settings that change the answer, by path: { options.lease: 5s }. The scenario runs a second time with them.",
    },
    changed: {
      type: "text",
      summary:
        "The answer for the run with `change`, written like `answer`. Default: `answer`, or just its metrics if it may no longer be true, as when a count drops to zero.",
    },
  },
};
