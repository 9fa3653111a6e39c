/**
 * The wording of a live session's verdicts, and of the comparison between its sides (the clusters that get the same
 * actions). A side's tally counts the operations that ended, completed or returned stale data.
 */
import { capitalized } from "../../sim/text/capitalized.ts";
import { countOf, formatDuration } from "../../sim/text/units.ts";
import { listOf } from "../../sim/explain/value.ts";
import { ENVIRONMENT, type CheckView, type Guarantee, type Setup, type SideView } from "./wire.ts";

/** A smaller ratio between two latencies may be random variation. */
const CLEARLY_SLOWER = 1.25;

export const verbText = (verb: string): string => (verb === "cas" ? "CAS" : capitalized(verb));

/** Names each side by its protocol, its settings, or both, whichever distinguishes it. A repeated name gets `#2`. */
export function sideNames(sides: readonly SideView[]): string[] {
  const names = sides.map(({ protocol, settings }) => {
    const { length } = sides.filter((other) => other.protocol === protocol);
    if (length === 1 || settings === "") return protocol;
    return length === sides.length ? settings : `${protocol} (${settings})`;
  });
  return names.map((name, at) => (names.indexOf(name) < at ? `${name} #${at + 1}` : name));
}

export const GUARANTEE_TEXT: { readonly [Each in Guarantee]: { readonly stated: string; readonly violated: string } } =
  {
    given: { stated: "The protocol guarantees it.", violated: "This breaks the protocol's guarantee." },
    weakened: {
      stated: "The protocol guarantees it by default, but these options weaken it.",
      violated: "These options weaken the protocol's guarantee.",
    },
    none: { stated: "The protocol does not guarantee it.", violated: "The protocol allows this." },
    undeclared: { stated: "The protocol declares no guarantees.", violated: "" },
  };

/** Whether the check failed for a property that the protocol does not guarantee. */
export const isAllowed = ({ verdict, guarantee }: CheckView): boolean => verdict === "fail" && guarantee === "none";

/** `causalConvergence` as `causal convergence`. */
export const levelText = (level: string): string => level.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);

/** The short label on a check's chip. */
export function checkText({ name, verdict, label, guarantee, isMissing }: CheckView): string {
  if (label !== undefined) return label;
  if (name === "invariants") return verdict === "fail" ? "invariant violated" : "invariants";
  if (name === "writes.lost") {
    return { pass: "no lost write", fail: "write lost", unknown: isMissing ? "write missing" : "durable?" }[verdict];
  }
  if (name === "converged") {
    return { pass: "replicas agree", fail: "did not converge", unknown: "replicas differ" }[verdict];
  }

  const level = levelText(name);
  if (verdict === "unknown") return `${level}?`;
  if (guarantee === "none") return verdict === "pass" ? `${level} so far` : `not ${level} (allowed)`;
  return verdict === "pass" ? level : `not ${level}`;
}

/** The guarantees that can be checked only at the end of a run, and therefore never in a live cluster. */
const AT_END_TEXT: { readonly [guarantee: string]: { readonly noun: string; readonly meaning: string } } = {
  progress: { noun: "progress", meaning: "clients are served again after the last fault" },
  delivered: { noun: "delivery", meaning: "every acknowledged item is delivered in the end" },
};

const nounsOf = (names: readonly string[]): string =>
  listOf([...new Set(names)].map((name) => AT_END_TEXT[name]?.noun ?? `“${levelText(name)}”`));

export const uncheckedText = (names: readonly string[]): string => `${nounsOf(names)} not checked`;

export const uncheckedReasons = (names: readonly string[]): string[] => [
  ...names.map((name) => `The protocol guarantees that ${AT_END_TEXT[name]?.meaning ?? `“${name}” holds`}.`),
  "That can be decided only at the end of a run, and a live cluster has no end. splitbrain run checks it.",
];

const failuresOf = ({ checks }: SideView): CheckView[] => checks.filter(({ verdict }) => verdict === "fail");

/** A side's results in one line, such as `3 of 5 completed, 1 waiting, 1 stale read`. */
export function tallyText(side: SideView): string {
  const { ok, ended, pending, stale } = side.tally;
  // The count of stale reads replaces the failed `linearizable` check.
  const failures = failuresOf(side).filter(({ name }) => stale === 0 || name !== "linearizable");

  const parts = [`${ok} of ${ended + pending} completed`];
  if (pending > 0) parts.push(`${pending} waiting`);
  if (stale > 0) parts.push(countOf(stale, "stale read"));
  parts.push(...failures.map(checkText));
  if (ended > 0 && side.checks.some(({ needsRead }) => needsRead)) parts.push("no read result to check");
  return parts.filter(Boolean).join(", ");
}

/** The side's failed checks, as a phrase that follows its name. */
function failuresText(side: SideView): string {
  const phrases = failuresOf(side).map(({ name }) => {
    if (name === "invariants") return "violated an invariant";
    if (name === "writes.lost") return "lost an acknowledged write";
    if (name === "converged") return "did not converge";
    return name === "linearizable" && side.tally.stale > 0 ? "returned stale data" : `failed the check “${name}”`;
  });
  return listOf(phrases);
}

/**
 * One sentence that compares the sides' failed checks with their availability and latency. Undefined while an
 * operation is pending, or if the sides did not get the same operations or checks.
 */
export function tradeOff(sides: readonly SideView[]): string | undefined {
  const { ended } = sides[0]!.tally;
  const areComparable = sides.every(({ tally }) => tally.pending === 0 && tally.ended === ended);
  if (ended === 0 || !areComparable) return undefined;

  const names = sideNames(sides);
  const named = (subset: readonly SideView[]): string => listOf(subset.map((side) => names[sides.indexOf(side)]!));
  const mostCompleted = (subset: readonly SideView[]): number => Math.max(...subset.map(({ tally }) => tally.ok));
  const best = sides.filter(({ tally }) => tally.ok === mostCompleted(sides));
  const broken = sides.filter((side) => failuresOf(side).length > 0);
  const intact = sides.filter((side) => !broken.includes(side));
  const unchecked = sides.flatMap((side) => side.unchecked);
  const uncheckedNote = unchecked.length === 0 ? "" : ` Not checked: ${nounsOf(unchecked)}.`;
  const namedFailuresText = (subset: readonly SideView[]): string =>
    listOf(subset.map((side) => `${named([side])} ${failuresText(side)}`));

  if (intact.length === 0) {
    const areAllowed = sides.flatMap(failuresOf).every(isAllowed);
    return areAllowed
      ? `No side broke a guarantee: each protocol allows these results.${uncheckedNote}`
      : `${namedFailuresText(sides)}.`;
  }

  const atRisk = sides.filter(({ checks }) => checks.some(({ isMissing }) => isMissing));
  if (atRisk.length > 0) return `In ${named(atRisk)}, an acknowledged write is on no running node.`;
  if (broken.length === 0) {
    return best.length < sides.length
      ? `No check has failed so far, and ${named(best)} completed the most.${uncheckedNote}`
      : `No check has failed so far.${uncheckedNote}`;
  }

  // Some sides failed and some did not. That is a fair comparison only if the intact ones had the same checks.
  const failed = broken.flatMap(failuresOf).filter(({ name }) => name !== "invariants");
  const hasSameChecks = ({ checks }: SideView): boolean =>
    failed.every(({ name }) => checks.some((check) => check.name === name));
  if (!intact.every(hasSameChecks)) return undefined;

  const isFaster = ({ tally }: SideView) => intact.every((other) => other.tally.meanNs > CLEARLY_SLOWER * tally.meanNs);
  const times = (subset: readonly SideView[]): string =>
    listOf(subset.map(({ tally }) => formatDuration(tally.meanNs)));
  if (best.length === sides.length && broken.every(isFaster)) {
    return `The trade-off: ${namedFailuresText(broken)}, but responded in ${times(broken)} on average; ${named(intact)} took ${times(intact)}.`;
  }
  if (mostCompleted(intact) === mostCompleted(sides)) {
    return `${namedFailuresText(broken)}, without completing more operations.`;
  }
  const cost = best.length === 1 ? failuresText(best[0]!) : namedFailuresText(best);
  return `The trade-off: ${named(best)} completed more operations, but ${cost}; ${named(intact)} gave up availability instead.`;
}

/** A note on the protocols that normally use TCP but run on datagrams here, if there are any. */
export function transportNotes(sides: readonly SideView[]): string[] {
  const names = [...new Set(sides.flatMap(({ protocol, lacksTcp }) => (lacksTcp ? protocol : [])))];
  return names.length === 0
    ? []
    : [`Datagrams replace TCP for ${listOf(names)}, so that you can drop single messages.`];
}

/** What differs beside the protocols, and may account for a difference in the results. */
export function caveatsOf(sides: readonly SideView[], setups: readonly Setup[]): string[] {
  const differ = (values: readonly unknown[]): boolean =>
    new Set(values.map((value) => JSON.stringify(value))).size > 1;
  const sizes = sides.map(({ nodes }) => nodes.length);
  const differingKeys = ENVIRONMENT.filter((key) =>
    differ(key === "nodes" ? sizes : setups.map((setup) => setup[key])),
  );
  const withClientProgram = sideNames(sides).filter((_, side) => sides[side]!.hasClientProgram);
  const checkNames = sides.map((side) =>
    side.checks.flatMap(({ name }) => (name === "invariants" || name === "converged" ? [] : name)),
  );
  // The sides that have custom latencies, but the protocol's default options.
  const untuned = sideNames(sides).filter((_, side) => sides[side]!.latencies.length > 0 && !sides[side]!.settings);
  const haveMixedClients = withClientProgram.length > 0 && withClientProgram.length < sides.length;

  return [
    untuned.length > 0 && `The default options of ${listOf(untuned)} may not suit these latencies.`,
    differingKeys.length > 0 && `The clusters also differ in ${listOf(differingKeys)}.`,
    haveMixedClients && `Only the clients of ${listOf(withClientProgram)} choose their own nodes, retries and timeout.`,
    differ(checkNames) && "Not every check applies to every protocol.",
  ].filter((caveat) => caveat !== false);
}
