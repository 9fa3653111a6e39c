/** The notes on a scenario that probably does not mean what its author thinks. */
import { countOf, formatDuration } from "../../text/units.ts";

const note = <Figures = void>(wording: (subject: string, figures: Figures) => string) =>
  ({ severity: "note", scope: "written", priority: 1, wording }) as const;

export const meaningKinds = {
  "meaning.stoppedClock": note(
    (step) =>
      "a schedule's clocks stand still, so a lease or a wait for the leader never expires; every step and assertion " +
      `succeeds with \`${step}\` before each \`timer\` step`,
  ),
  "meaning.faultCut": note(
    (kind, { endNs, durationNs }: { endNs: number; durationNs: number }) =>
      `the \`${kind}\` fault lasts until ${formatDuration(endNs)}, but the default duration ends the run at ` +
      `${formatDuration(durationNs)}; set \`duration\`, or write \`version: 2\``,
  ),
  "meaning.twoLinks": note(
    (cut, { first, second }: { first: string; second: string }) =>
      `two opposite \`block\` faults chose different nodes (${first}, but ${second}); to cut one link in both ` +
      `directions, write \`${cut}\``,
  ),
  "meaning.unnamedNodes": note(
    (spelling, { count }: { count: number }) =>
      `a partition leaves ${countOf(count, "node")} in no group, and each such node is isolated; to keep them ` +
      `together, write ${spelling}`,
  ),
  "meaning.zoneSplit": note(
    (zone) =>
      `\`isolate: zone(${zone})\` also partitions the zone's nodes and clients from each other; to keep its inner ` +
      `links, write \`partition: [zone(${zone}), rest]\` or \`version: 2\``,
  ),
  "meaning.promotions": note(
    (metric) => `\`leader.changes\` counts only elections, and not the failover in this run; use \`${metric}\``,
  ),
  "meaning.firstElection": note(
    (ready, { hasEarlyFault, isTooShort }: { hasEarlyFault: boolean; isTooShort: boolean }) =>
      "clients started before the first election was over, which the figures include; to leave it out, write " +
      `\`workload: { from: ${ready} }\`${hasEarlyFault ? ", and start the faults after that" : ""}` +
      (isTooShort ? ", and raise `duration`" : ""),
  ),
  "meaning.firstElectionCounted": note(
    (metric) => `\`${metric}\` includes the first election, so it is at least 1 even without a fault`,
  ),
  "meaning.sharedNode": note(
    (node) =>
      `${node} is in two groups of a partition, and stays in the first; for a node that reaches both sides, write ` +
      `\`bridge: [LEFT, ${node}, RIGHT]\``,
  ),
  "meaning.restartsAnother": note(
    (role) =>
      `\`restart: ${role}\` selects a running node; to bring the crashed one back, add \`for\` to its \`crash\``,
  ),
  "meaning.keyAsElement": note(
    (key) => `in \`add: ${key}\`, ${key} names the set; to add it as an element, write \`add: SET, value: ${key}\``,
  ),
  "meaning.unreadWrite": note(
    (step) =>
      `${step} replaces only the values that its client has read, so that client's previous write stays as a ` +
      "sibling; for a register whose write replaces all of its replica's values, set `replaces: all`",
  ),
  "script.retried": note(
    (step, { sentTo, retriedAt, others }: { sentTo: string; retriedAt: string; others: number }) =>
      `${step} got no result from ${sentTo}, and was retried at ${retriedAt}` +
      `${others === 0 ? "" : ` (${countOf(others, "more step")} too)`}; to keep each step at the node in its ` +
      "`to`, set `retry: false` in `workload`",
  ),
  "script.redirected": note(
    (step, figures: { sentTo: string; answeredBy: string; option: string | null; others: number }) =>
      `${step} was sent to ${figures.sentTo}, but ${figures.answeredBy} answered it` +
      `${figures.others === 0 ? "" : ` (${countOf(figures.others, "more step")} also moved)`}; ` +
      (figures.option === null
        ? "with `retry: false` in `workload`, a redirected step ends there, without a result"
        : `for ${figures.sentTo} to serve it, set \`${figures.option}\` in \`options\``),
  ),
  "script.noTarget": note((step, role: string) => `there was no ${role} for ${step}, so its client chose the node`),
  "protocol.unloaded": note(
    (name, { module }: { module: string }) =>
      `\`${name}\` is the bundled protocol; if you meant one in ${module}, write \`protocol: ${module}\``,
  ),
  "meaning.skewStays": note(
    () =>
      "a clock that jumps stays wrong after the `for` of its `skew`; to set it right, add `reset: true` to the " +
      "`skew`, or write `version: 2`",
  ),
};
