/** `workload.script`: operations one by one, for when it matters which there are. */
import { TXN } from "../../world/clients/steps.ts";
import type { FieldsShape, FileShape } from "../reading/shape.ts";

/** Beyond this a script is no longer one that a person writes; a rate is meant. */
export const MOST_SCRIPTED = 100_000;

/** `served`: the protocol's operations, where they are known, and none for the calls of a test; `hasTransactions`: whether `txn` among them is one of transactions. */
export function script(served: readonly string[] | undefined, hasTransactions: boolean): FileShape {
  const key: FileShape = { type: "text", summary: "Runs this operation on the given key." };
  const steps: FileShape = { type: "list", of: { type: "text" }, summary: "Runs a transaction with these steps: [r k1, append k2]. Written values are generated and unique." };
  const of = (f: string): FileShape => (f === TXN && hasTransactions ? steps : key);
  const item: FieldsShape = {
    type: "fields",
    noun: "setting or operation",
    summary: "One operation, such as { at: 1.2s, client: c1, write: k1, to: n3 }.",
    required: ["at", "client"],
    fields: {
      at: { type: "duration", summary: "When the operation is invoked." },
      client: { type: "text", summary: "The client that invokes it: c1, c2, …" },
      to: { type: "text", summary: "The node that the client contacts first. Default: chosen by `target`." },
      ...Object.fromEntries((served ?? (hasTransactions ? [TXN] : [])).map((f) => [f, of(f)])),
    },
    ...(served === undefined ? { others: { pattern: "^(?!(at|client|to|txn)$)[A-Za-z][A-Za-z0-9_-]*$", shape: key, shapeOf: () => key } } : served.length > 0 && { oneOf: [served] }),
  };
  return {
    type: "list",
    of: item,
    summary: "An explicit list of timed operations, used instead of `rate`, `think`, `keys` and `operations`. Written values are generated and unique.",
  };
}
