/** What the state that instances reported adds to a run's verdict. */
import { countOf, formatInstant } from "../../explain/index.ts";
import { seconds } from "../../kernel/time.ts";
import type { ExpectationResult, UncheckedHarm } from "../../scenario/outcome/result.ts";
import { attachedTo } from "../../scenario/protocol/own-invariants.ts";
import { RAFT } from "../../scenario/services/state.ts";
import type { NoteOf, ServicesFacts } from "../verdict/facts.ts";
import { judgeAgreement } from "./agree.ts";
import { judgeOwnInvariants } from "./own-invariants.ts";
import { judgeRaft } from "./raft.ts";

type Report = NoteOf<"state">;

/** An instance has not settled if it repeats this often after the grace period, and still does in the last quarter. */
const UNSETTLED = { graceNs: seconds(2), times: 5, lateShare: 0.75 };

const reportsOf = (run: ServicesFacts, instances: readonly string[]): Report[] =>
  run.notesOf("state").filter(({ node }) => instances.includes(node));

function judgeInvariants(run: ServicesFacts): ExpectationResult[] {
  const { deployment, protocol, invariants: mode } = run.scenario;
  if (deployment?.invariants === undefined || mode === "off") return [];
  const isRaft = deployment.invariants === RAFT;
  const detail = "No instance reported its state. Set the service's `state`, or write to SPLITBRAIN_ASSERTIONS.";
  if (run.notesOf("state").length === 0) return [{ name: isRaft ? RAFT : "state", verdict: "unknown", detail }];
  if (!isRaft) return [judgeOwnInvariants(attachedTo(protocol) ?? [], run)];
  return [judgeRaft(run.services.map(({ instances }) => reportsOf(run, instances)))];
}

export const judgeState = (run: ServicesFacts): ExpectationResult[] => [
  ...judgeAgreement(run.notesOf("agree")),
  ...judgeInvariants(run),
];

export const unmatchedPatterns = (run: ServicesFacts): string[] =>
  run.services
    .filter(({ state, instances }) => state !== undefined && reportsOf(run, instances).length === 0)
    .map(({ name }) => `no line of ${name}'s output matched its \`state\``);

/** The reports in which a field is higher than in all before. */
function rises(reports: readonly Report[], field: string): Report[] {
  let highest = 0;
  return reports.filter(({ update: { [field]: value } }) => {
    if (typeof value !== "number" || value <= highest) return false;
    highest = value;
    return true;
  });
}

/** A cluster that keeps electing, or an instance that keeps installing snapshots, long after the last fault. */
export function unsettledClusters(run: ServicesFacts): UncheckedHarm[] {
  const all = run.notesOf("state");
  const fromNs = Math.max(run.calls.lastFaultEndNs, all[0]?.atNs ?? 0) + UNSETTLED.graceNs;
  const lateNs = fromNs + UNSETTLED.lateShare * (run.lifetimes.nowNs - fromNs);
  const harm = (name: string, claim: string, noun: string, reports: readonly Report[]): UncheckedHarm[] => {
    const times = reports.map(({ atNs }) => atNs).filter((ns) => ns >= fromNs);
    const [firstNs = 0, lastNs = 0] = [times[0], times.at(-1)];
    if (times.length < UNSETTLED.times || lastNs < lateNs) return [];
    const period = `from ${formatInstant(firstNs)} to ${formatInstant(lastNs)}`;
    return [{ name, text: `${claim} while no fault was active: ${countOf(times.length, noun)} ${period}` }];
  };
  return run.services.flatMap(({ name, instances }) => [
    ...harm("elections", `${name} kept electing`, "new term", rises(reportsOf(run, instances), "term")),
    ...instances.flatMap((node) => {
      const own = all.filter((one) => one.node === node);
      const ofLastBoot = own.filter(({ boot }) => boot === own.at(-1)?.boot);
      return harm("snapshots", `${node} kept installing snapshots`, "time", rises(ofLastBoot, "snapshots"));
    }),
  ]);
}

/** A note for the report, if the test's `leader` is all that shows the elections. */
export function polledLeader(run: ServicesFacts): string[] {
  const { hasLeader = false, instances = [] } = run.scenario.deployment?.cluster ?? {};
  if (!hasLeader || reportsOf(run, instances).some(({ state }) => "role" in state)) return [];
  return ["roles and elections are polled from the test's `leader`, so a stale leader appears as a follower"];
}
