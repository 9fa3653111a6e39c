/** Evaluates a user's invariants after each report. They see only the instances that have reported. */
import { countOf, formatInstant, listOf } from "../../explain/index.ts";
import type { Invariant } from "../../protocol.ts";
import { asAdded } from "../../protocol/invariants/check-record.ts";
import { doubtRemarks } from "../../observe/checks/rules/invariant-evidence.ts";
import type { InvariantEvidence } from "../../runtime/invariants/evidence.ts";
import { Invariants } from "../../runtime/invariants/invariants.ts";
import { unknownFieldGaps } from "../../scenario/outcome/invariant-gaps.ts";
import type { ExpectationResult } from "../../result/result.ts";
import type { NoteOf, ServicesFacts } from "../verdict/facts.ts";

/** Why an invariant's pass is no evidence. Empty if it was evaluated, and every field that it reads was reported. */
function gapIn(evidence: InvariantEvidence): string[] {
  const { name, evaluations, missingFields } = evidence;
  if (evaluations === 0) return [`“${name}” was never evaluated: with services, only \`onChange\` is called.`];
  const fields = listOf(missingFields.map((field) => `\`${field}\``));
  if (missingFields.length > 0) return [`“${name}” reads ${fields}, which was never reported.`];
  return unknownFieldGaps(evidence).map((gap) => `In this run, ${gap}.`);
}

export function judgeOwnInvariants(list: readonly Invariant[], run: ServicesFacts): ExpectationResult {
  const name = "state";
  const reports = run.notesOf("state");
  let current = reports[0] as NoteOf<"state">;
  // Stand-ins for nodes. `show` returns the state in the report that the loop below is at.
  const nodes = run.scenario.world.nodes
    .filter((id) => reports.some(({ node }) => node === id))
    .map((id, index) => ({ index, id, isUp: false, incarnation: 0, reportedNs: 0, show: () => current.state }));
  const added = list.map((invariant) => asAdded(invariant, false));
  const invariants = new Invariants(added, nodes, () => undefined);

  for (current of reports) {
    const { node: id, boot, event, atNs } = current;
    // An instance that has restarted counts as down until it reports again, because its last state is out of date.
    for (const other of nodes) {
      if (!other.isUp) continue;
      const index = run.scenario.world.nodes.indexOf(other.id);
      other.isUp = !run.lifetimes.hasEndedIn(index, other.reportedNs, atNs);
    }

    const node = nodes.find((candidate) => candidate.id === id) as (typeof nodes)[number];
    Object.assign(node, { isUp: true, incarnation: boot, reportedNs: atNs });
    invariants.observe(node);
    invariants.checkChange(node, event, atNs);
    const [first] = invariants.violations;
    if (first === undefined) continue;
    const detail = `“${first.invariant}” was violated at ${formatInstant(atNs)}: ${first.message}.`;
    return { name, verdict: "fail", detail, symptom: first.invariant, event, atNs };
  }

  const gaps = list.length === 0 ? ["The invariants are not loaded."] : invariants.evidence.flatMap(gapIn);
  for (const skipped of invariants.skippedWithoutTime) {
    gaps.push(`“${skipped.name}” reads the time, and the reports of services have no clocks.`);
  }
  const examined = { count: reports.length, noun: "report" };
  if (gaps.length > 0) return { name, verdict: "unknown", detail: gaps.join(" "), examined };
  const detail = `${countOf(list.length, "invariant")} held in ${countOf(reports.length, "report")}.`;
  const doubts = invariants.evidence.flatMap(doubtRemarks).map(({ text }) => text);
  return { name, verdict: "pass", detail, examined, ...(doubts.length > 0 && { warning: doubts.join("; ") }) };
}
