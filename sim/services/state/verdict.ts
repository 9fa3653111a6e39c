/** What the state that instances reported adds to a run's verdict. */
import type { Worded } from "../../explain/remarks/remark.ts";
import type { ExpectationResult } from "../../result/result.ts";
import { attachedTo } from "../../scenario/protocol/own-invariants.ts";
import { RAFT } from "../../scenario/services/state.ts";
import type { ServicesFacts } from "../verdict/facts.ts";
import { judgeAgreement } from "./agree.ts";
import { judgeOwnInvariants } from "./own-invariants.ts";
import { judgeRaft } from "./raft.ts";
import { groupsIn, reportsOf } from "./reports.ts";
import { judgeSettling } from "./settling.ts";

function judgeInvariants(run: ServicesFacts): ExpectationResult[] {
  const { deployment, protocol, invariants: mode } = run.scenario;
  if (deployment?.invariants === undefined || mode === "off") return [];
  const hasState = run.notesOf("state").length > 0;
  const entries = run.notesOf("entry");
  const detail = "No instance reported its state. Set the service's `state`, or write to SPLITBRAIN_ASSERTIONS.";
  const unknown = (name: string): ExpectationResult => ({ name, verdict: "unknown", detail });
  return deployment.invariants.flatMap((name) => {
    if (name !== RAFT) return hasState ? judgeOwnInvariants(attachedTo(protocol) ?? [], run) : unknown("state");
    return hasState || entries.length > 0 ? [judgeRaft(groupsIn(run)), ...judgeSettling(run)] : unknown(RAFT);
  });
}

/** The earliest violation comes first, because it often causes the others. */
export function judgeState(run: ServicesFacts): ExpectationResult[] {
  const results = [...judgeAgreement(run.notesOf("agree")), ...judgeInvariants(run)];
  const timeOf = ({ atNs = Number.MAX_VALUE }: ExpectationResult): number => atNs;
  return results.sort((a, b) => timeOf(a) - timeOf(b));
}

/** Warnings for the services that have `state` patterns, and never reported any state. */
export const unmatchedPatterns = (run: ServicesFacts): Worded[] =>
  run.services
    .filter(({ state, instances }) => state !== undefined && reportsOf(run, instances).length === 0)
    .map(({ name }) => ({ subject: `state ${name}`, text: `no line of ${name}'s output matched its \`state\`` }));

/** Whether the test's `leader` is all that shows the elections. */
export function isLeaderPolled(run: ServicesFacts): boolean {
  const { hasLeader = false, instances = [] } = run.scenario.deployment?.cluster ?? {};
  return hasLeader && !reportsOf(run, instances).some(({ state }) => "role" in state);
}

export function polledLeader(run: ServicesFacts): string[] {
  if (!isLeaderPolled(run)) return [];
  return ["roles and elections are polled from the test's `leader`, so a stale leader appears as a follower"];
}
