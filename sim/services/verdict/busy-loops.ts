/** Programs that print without a pause, as a retry loop without a backoff does. */
import { faultText } from "../../explain/data/stuck-words.ts";
import { formatDuration, formatInstant } from "../../explain/index.ts";
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import type { FaultResult } from "../../result/result.ts";
import { plainText } from "../../scenario/services/describe.ts";
import { countOf } from "../../text/units.ts";
import type { TimedNote } from "../../world/node/supervisor.ts";
import type { ServicesFacts } from "./facts.ts";

type FloodNote = TimedNote & { readonly type: "flood" };
type Injected = Pick<FaultResult, "name" | "nodes" | "fromNs" | "did">;

/** No rerun shows which fault started the loop, so the text gives the last ones. */
const MAX_FAULTS = 3;

export function busyLoopText(
  { node, lines, windowNs, lastLine, atNs }: FloodNote,
  faults: readonly Injected[],
): string {
  const earlier = faults
    .filter(({ did, fromNs, name }) => did && fromNs <= atNs && name !== "heal")
    .slice(-MAX_FAULTS)
    .map(({ name, nodes, fromNs }) => faultText({ name, nodes, atNs: fromNs }));
  const when = `at ${formatInstant(atNs)}${earlier.length === 0 ? "" : `, after ${earlier.join(" and ")}`}`;
  return (
    `${node} printed over ${countOf(lines, "line")} within ${formatDuration(windowNs)} ${when}. ` +
    `The last was “${plainText(lastLine)}”. Look for a busy loop, such as a retry without a pause`
  );
}

/** For bursts below the limit. A service that also has one before the first fault is only verbose. */
export function busyLoopRemarks(facts: ServicesFacts): Remark[] {
  const floods = facts.notesOf("flood");
  if (floods.some(({ isPastLimit }) => isPastLimit)) return [];
  return facts.services.flatMap(({ name, instances }) => {
    const first = floods.find(({ node }) => instances.includes(node));
    if (first === undefined || first.atNs < facts.calls.firstFaultNs) return [];
    return [remark("services.busyLoop", name, busyLoopText(first, facts.faults))];
  });
}
