/** The JSON Schema of what `check --json` prints. Fields are only ever added within a version, so further ones are allowed. */
import { object } from "./result-schema.ts";

const kind = { enum: ["pass", "fail", "unknown"] } as const;
const text = { type: "string" } as const;
const texts = { type: "array", items: text } as const;
const count = { type: "integer", minimum: 0 } as const;
const counts = { type: "array", items: count } as const;
const anything = {} as const;

const operation = object({
  process: count, client: text, f: text, key: text, input: anything,
  output: { description: "The result, if the outcome is ok." },
  outcome: { enum: ["ok", "mismatch", "info"], description: "mismatch: a compare-and-set failed. info: the outcome is unknown." },
  invokedNs: { type: "number" },
  returnedNs: { type: ["number", "null"], description: "Null if the operation never completed." },
});

const reason = object({ from: count, to: count, kind: text, key: text, why: { type: "string", description: "Why `from` must precede `to`." } });

const explanation = object(
  {
    detail: { type: "string", description: "The reason for the verdict, in one sentence." },
    hint: { type: "string", description: "Advice, for example how to set the initial state if the failure depends on it." },
    anomalies: { ...texts, description: "All anomalies found, most severe first." },
    explored: { ...count, description: "The number of configurations searched. It is the same on every machine." },
    key: text,
    atNs: { type: "number" },
    operations: { type: "array", items: operation, description: "For a failure: the counterexample, with the impossible operation last." },
    minimal: { type: "boolean", description: "Whether the counterexample fails on its own and no operation can be removed from it." },
    cycle: { type: "array", items: reason, description: "Indexes into the list of operations, which is in invocation order." },
    witness: { type: "array", items: object({ part: text, order: counts }), description: "For a pass: valid orders, as indexes into the list of operations." },
    sources: { type: "array", items: { type: "array", items: { type: "integer" } }, description: "For a pass with repeated values: pairs of reader and writer indexes. The writer -1 is the initial state." },
  },
  ["hint", "anomalies", "key", "atNs", "operations", "minimal", "cycle", "witness", "sources"],
);

const verdict = {
  verdict: kind, model: text, consistency: text, algorithm: text, format: text,
  basis: { type: "string", description: "Evidence used in addition to client observations." },
  initial: { type: "array", items: object({ part: text, value: anything }, ["part", "value"]), description: "The initial state, if it was given or inferred. An entry without a part applies to all keys; one without a value was never observed." },
  answers: { enum: ["old", "new"], description: "For a counter: whether updates return the old or the new value." },
  brokenOff: { ...count, description: "The line at which the file is truncated. That line is ignored." },
  warnings: { type: "array", items: object({ line: count, message: text }), description: "Input that was ignored, such as unknown fields." },
  operations: count,
  strongest: { ...texts, description: "The strongest levels that the history satisfies." },
  weakest: { ...texts, description: "The weakest levels that the history violates." },
  undecided: texts,
  explanation,
  verification: object({ outcome: { enum: ["verified", "wrong", "open"] }, why: text }),
};
const OPTIONAL = ["basis", "initial", "answers", "brokenOff", "warnings", "strongest", "weakest", "undecided", "verification"];
const version = { const: 1 } as const;

const error = object({ file: text, line: count, column: count, message: text, excerpt: { type: "string", description: "The text of the offending line." }, length: count }, ["file", "line", "column", "excerpt", "length"]);

export const verdictSchema: object = {
  $schema: "http://json-schema.org/draft-07/schema#",
  title: "Output of splitbrain check, version 1",
  anyOf: [
    { ...object({ version, ...verdict }, OPTIONAL), description: "The result for one history." },
    { ...object({ version, verdict: kind, histories: { type: "array", items: object({ file: text, ...verdict }, OPTIONAL) }, errors: { type: "array", items: error } }, ["errors"]), description: "The results for several histories, with errors for those that could not be checked." },
    { ...object({ version, errors: { type: "array", items: error } }), description: "No history could be checked." },
  ],
};
