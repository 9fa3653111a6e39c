/** The JSON Schema of a result's `disruptions`. */
import { outcomesSchema } from "./fates-schema.ts";
const text = { type: "string" } as const;
const count = { type: "integer", minimum: 0 } as const;
const list = (items: object) => ({ type: "array", items });
const record = (properties: object, required = Object.keys(properties)) => ({ type: "object", properties, required });

const reason = record(
  {
    type: { enum: ["declared", "down", "partitioned", "dropped", "paused", "redirected", "unanswered"] },
    nodes: list(text),
    text,
    isExample: { const: true },
  },
  ["type"],
);

export const disruptionsSchema = (outage: object) => ({
  ...list(
    record(
      {
        type: { enum: ["unserved", "slower", "stale", "refused", "lost", "work", "served"] },
        fromNs: count,
        untilNs: count,
        event: count,
        needs: { ...list(count), description: "From control runs: the positions in `faults` of those that it needs." },
        counts: list(
          record({ operation: text, sent: count, failed: count, unknown: count, pending: count, slow: count }),
        ),
        slowestNs: count,
        readsBefore: count,
        withoutFaults: record({ count, ageNs: count }),
        isUsual: { const: true },
        outages: list(outage),
        silence: record({ fromNs: count, untilNs: count }),
        errors: list(text),
        outcomes: outcomesSchema,
        declared: list(record({ type: text, text, count })),
        reason,
        cause: { type: "object", description: "What the operations waited for, and the event that shows it." },
        medians: list(record({ operation: text, ns: count, beforeNs: count })),
        stale: count,
        reads: count,
        ageNs: count,
        shareBefore: { type: ["number", "null"] },
        refused: count,
        refusals: list(record({ operation: text, refused: count, sent: count })),
        sent: count,
        nodes: list(text),
        noun: text,
        verb: text,
        count,
        dropsNothing: { type: "boolean" },
      },
      ["type", "fromNs", "untilNs", "event"],
    ),
  ),
  description: "What clients and consumers saw, as in the report's timeline. The other fields depend on `type`.",
});
