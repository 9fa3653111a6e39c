/** Names each assumption of its protocol that a run exceeds, such as a lost disk under Raft. */
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import { hasEffect } from "../../faults/kinds.ts";
import { ms } from "../../kernel/time.ts";
import type { RunResult } from "../../result/result.ts";
import type { Run } from "../../run/run.ts";
import { socketsOf } from "../../runtime/process.ts";
import { assumedBounds, excludedFeatures, survivesDiskLoss } from "../../scenario/contract/assumptions.ts";
import { OUTAGES } from "../../scenario/contract/features.ts";
import { setupOf } from "../../scenario/contract/setup.ts";
import { largestClockErrorNs } from "../checks/rules/excuses.ts";

export function exceededAssumptions(run: Run, { violations }: RunResult): Remark[] {
  const { protocol, world } = run.scenario;
  // Processes declare no assumptions.
  if (socketsOf(protocol) !== undefined) return [];

  // A fault that followed the violation cannot have caused it.
  const failedNs = violations[0]?.atNs ?? Infinity;
  const faults = run.faults.all.filter(({ did, fromNs }) => did && fromNs <= failedNs);
  const hadNoEffect = (feature: string): boolean =>
    world.faults.some(({ kind }) => kind === feature) && !faults.some(({ kind }) => kind === feature);

  const { uses } = setupOf(world);
  const exceeded = excludedFeatures(protocol).filter((name) => name !== "diskLoss" && uses(name) && !hadNoEffect(name));
  if (!survivesDiskLoss(protocol) && faults.some(({ data }) => data["lose"] === "disk")) exceeded.push("lose: disk");
  const remarks = exceeded.map((feature) => remark("faults.unclaimed", feature, { protocol: protocol.name }));

  const { clockErrorMs, outageMs } = assumedBounds(protocol);
  const outages = faults.filter(({ kind }) => OUTAGES.includes(kind) || hasEffect(kind, "partition"));
  // A node that stays down never acts on what it has missed.
  const lengthsNs = outages.map(({ fromNs, untilNs }) => untilNs - fromNs).filter(Number.isFinite);
  // A schedule has no true time, so clocks that advance together have no error.
  const clocksAgree = world.schedule?.every((step) => step.type !== "advance" || step.node === undefined);
  const bounds = [
    { name: "clockError", boundMs: clockErrorMs, reachedNs: () => (clocksAgree ? 0 : largestClockErrorNs(run)) },
    { name: "outage", boundMs: outageMs, reachedNs: () => Math.max(0, ...lengthsNs) },
  ];
  for (const { name, boundMs, reachedNs } of bounds) {
    if (boundMs === Infinity || reachedNs() <= ms(boundMs)) continue;
    remarks.push(remark("bound.exceeded", name, { boundNs: ms(boundMs), reachedNs: reachedNs() }));
  }
  return remarks;
}
