/** Which operations name a value that their client has seen. Any other takes a new value, or none. */
import type { AnyProtocol } from "../../protocol.ts";
import { operationsOf } from "./operations.ts";

type Takes = NonNullable<AnyProtocol["takes"]>;

/**
 * The protocol's `takes`. If that says nothing about `remove`, one without a value names an element that its client has read
 * from a set, or else has added. A new value would remove nothing, unless the workload repeats its values.
 */
export function takesConfig(
  protocol: AnyProtocol,
  workload: { readonly values?: { readonly distinct?: unknown } | undefined },
): { takes?: Takes } {
  const { takes, model } = protocol;
  const served = operationsOf(protocol);
  const hasNewValues = workload.values?.distinct === undefined;
  const needsDefault = hasNewValues && served.includes("add") && served.includes("remove");
  if (!needsDefault) return takes === undefined ? {} : { takes };

  const readsElements = (model === "set" || model === "2p-set") && served.includes("read");
  return { takes: { remove: readsElements ? "read" : "add", ...takes } };
}
