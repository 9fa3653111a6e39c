/** The kinds of fault that could affect a scenario's services, and that no run of a hunt injected. */
import type { HuntReport } from "../../campaign/hunt/tally.ts";
import type { Untested } from "../../campaign/swarm/untested.ts";
import { CHILD_KILLED } from "../../runtime/process.ts";
import { realInstances, type Deployment } from "../../scenario/services/config.ts";

const OF_ALL = ["stop", "kill", "crash", "pause", "deploy", "reset", "hold", "block", "slow", "flaky", "skew"];
const OF_SEVERAL = ["isolate", "partition"];
const OF_PROGRAMS = ["diskError", "killChild", "silentClient", "diskFull", "diskSlow", "diskStall", "bitrot", "stall"];

export function untriedFaults(deployment: Deployment, report: Pick<HuntReport, "faults" | "covered">): Untested[] {
  const instances = deployment.services.flatMap((one) => (one.isJob ? [] : one.instances));
  const hasPrograms = realInstances(deployment).some((one) => instances.includes(one));
  const kinds = [
    ...(deployment.actions ? ["action"] : []),
    ...OF_ALL,
    ...(instances.length > 1 ? OF_SEVERAL : []),
    ...(hasPrograms ? OF_PROGRAMS : []),
  ];
  const runsWith = (kind: string): number =>
    (kind === "killChild" ? report.covered[`emit ${CHILD_KILLED}`] : report.faults[kind]?.runs) ?? 0;
  const items = kinds.filter((kind) => runsWith(kind) === 0);
  return items.length === 0 ? [] : [{ dimension: "faults", detail: `never injected: ${items.join(", ")}`, items }];
}
