/** Notes a fault of a failed run that its protocol does not claim to survive, such as a lost disk under Raft. */
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import type { RunResult } from "../../result/result.ts";
import type { Run } from "../../run/run.ts";
import { socketsOf } from "../../runtime/process.ts";

/**
 * A protocol excludes a kind of fault in `swarm.without`. It claims to survive a lost disk only by declaring the action
 * `diskLoss`, because no hunt injects one otherwise.
 */
export function unclaimedFaults({ scenario, faults }: Run, { verdict, violations }: RunResult): Remark[] {
  // Processes declare no claims.
  if (verdict !== "fail" || socketsOf(scenario.protocol) !== undefined) return [];

  const { without = [], actions = {} } = scenario.protocol.swarm ?? {};
  const excluded: readonly string[] = without;
  const survivesDiskLoss = Object.hasOwn(actions, "diskLoss") && !excluded.includes("diskLoss");
  const failedNs = violations[0]?.atNs ?? Infinity;

  const unclaimed = new Set<string>();
  for (const { kind, data, fromNs, did } of faults.all) {
    // A preset also lists in `without` the commands that hunts generate under another name.
    if (!did || fromNs > failedNs || data["command"] !== undefined) continue;
    if (excluded.includes(kind)) unclaimed.add(kind);
    if (data["lose"] === "disk" && !survivesDiskLoss) unclaimed.add("lose: disk");
  }
  return [...unclaimed].map((fault) => remark("faults.unclaimed", fault, { protocol: scenario.protocol.name }));
}
