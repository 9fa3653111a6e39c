/** The parts of a run's report about figures: of the clients, and of the cluster. A metric that stayed at zero is left out unless it is expected. */
import { sumBy } from "../../data/sum.ts";
import { countOf, formatCount, formatDuration } from "../../explain/index.ts";
import { outageSymptom, withStatedLength } from "../../explain/outages.ts";
import { bottleneckText, isBusy } from "../../explain/utilization.ts";
import { formatMeasured, metricInfo } from "../../metrics/index.ts";
import { isReadOnly } from "../../metrics/operations.ts";
import { lengthOf, type Outage } from "../../metrics/outages/outage.ts";
import type { Span } from "../../metrics/window.ts";
import type { RunResult } from "../../result/result.ts";
import { withBounds } from "../../metrics/bounds.ts";
import { ratio } from "../../metrics/metric.ts";
import { metricValue } from "../../metrics/result-key.ts";

export type Figures = Pick<RunResult, "metrics"> &
  Partial<Pick<RunResult, "pending" | "expectations" | "outages" | "lowerBounds" | "atLeast" | "window" | "faults">> &
  Pick<RunResult, "utilization" | "checksLastWrites" | "understatesStaleness" | "facts" | "fates">;

/** Metrics by the names that they have in expectations. */
interface Figure {
  /** 0 where nothing was measured. */
  number(name: string): number;
  text(name: string): string;
  /** Whether it was measured, and is either not zero or named in an expectation. */
  isShown(name: string): boolean;
  /** The metric's value followed by a label; nothing if it is not shown. */
  part(name: string, label: string): string[];
  /** The same for a count, with a noun that agrees with it. */
  counted(name: string, noun: string, plural?: string): string[];
}

export function figuresOf(result: Figures): Figure {
  const { expectations = [], lowerBounds = {} } = result;
  const metrics = withBounds(result);
  const value = (name: string): number | null => metricValue(metrics, name);
  const number = (name: string): number => value(name) ?? 0;
  const text = (name: string): string =>
    `${Object.hasOwn(lowerBounds, name) ? "≥" : ""}${formatMeasured(name, value(name))}`;
  const isShown = (name: string): boolean => number(name) !== 0 || (value(name) === 0 && expectations.some((one) => one.name === name));
  return {
    number, text, isShown,
    part: (name, label) => (isShown(name) ? [`${text(name)} ${label}`] : []),
    counted: (name, noun, plural) => (isShown(name) ? [countOf(number(name), noun, plural)] : []),
  };
}

/** A row of the parts that there are; no row if there are none. */
const row = (label: string, parts: readonly string[]): string[][] => (parts.length === 0 ? [] : [[`  ${label}`, parts.join(", ")]]);

/** `3,508 (76 redirected, 93 retried)` */
const breakdown = (total: string, parts: readonly string[]): string[] => (parts.length === 0 ? [] : [`${total} (${parts.join(", ")})`]);

const when = (condition: boolean, text: string): string[] => (condition ? [text] : []);

export const windowText = ({ fromNs, untilNs }: Span): string =>
  `from ${formatDuration(fromNs)} to ${formatDuration(untilNs)}`;

const whyBound = ({ lowerBounds = {} }: Figures, name: string): string =>
  lowerBounds[name] === undefined ? "" : ` (${lowerBounds[name]})`;

/** Whether clients wrote and read, and no read could be matched with a write. */
export function isStalenessUnknown({ metrics }: Figures): boolean {
  const hasWrites = Object.entries(metrics).some(([name, value]) =>
    value !== null && !isReadOnly(metricInfo(name.replace(/Ns$/, ""))?.operation ?? "read"));
  // A read that never completed has only a lower bound.
  return hasWrites && (metrics["latency.read.p50Ns"] ?? 0) > 0 && metrics["staleness.share"] === null;
}

/** Lost writes, conflicts and stale reads. */
function dataRows(result: Figures): string[][] {
  const { number, text, isShown } = figuresOf(result);
  const scope = result.checksLastWrites ? " (checks only each key's last write)" : "";
  const overwritten = result.fates?.overwritten ?? 0;
  const discarded = number("writes.discarded") - overwritten;
  const conflicts = [
    ...when(discarded > 0 || (isShown("writes.discarded") && overwritten === 0),
      `${countOf(discarded, "acknowledged write")} discarded by last write wins`),
    ...when(overwritten > 0,
      `${countOf(overwritten, "write")} replaced by later writes that had not seen ${overwritten === 1 ? "it" : "them"}`),
  ];
  const unmatched = number("operations.refused") > 0 ? "reads were refused, or their values" : "the values that reads return";
  const staleNote =
    whyBound(result, "staleness.share") || (result.understatesStaleness ? " (or more: a value can hide a missed update)" : "");
  const missed = countOf(number("staleness.versions.max"), "write");
  const stale = `${text("staleness.share")} of reads, at worst ${text("staleness.time.max")} old, missing ${missed}`;
  return [
    ...row("durability", when(isShown("writes.lost"), `acknowledged writes lost: ${text("writes.lost")}${scope}`)),
    ...row("conflicts", conflicts),
    ...row("stale reads", when(number("staleness.share") > 0, `${stale}${staleNote}`)),
    ...row("stale reads", when(isStalenessUnknown(result), `not measured: ${unmatched} match no single write`)),
  ];
}

/** For `--verbose`. */
export function clientRows(result: Figures): string[][] {
  const { number, text, part } = figuresOf(result);
  if (number("operations.invoked") === 0) return [];
  const hasCas = result.metrics["latency.cas.p50Ns"] != null;
  const { completed: late = 0, inFlight: leftOut = 0 } = result.pending ?? {};
  const inFlight = late + leftOut;
  const unknown = number("operations.info") - inFlight;
  const outcomes = [
    ...part("operations.ok", "ok"),
    ...part("operations.mismatch", hasCas ? "compare-and-set failed" : "precondition failed"),
    ...part("operations.refused", "refused"),
    ...part("operations.fail", "failed"),
    ...when(unknown > 0, `${formatCount(unknown)} with unknown outcome`),
    ...when(inFlight > 0, `${formatCount(inFlight)} in flight at the end`),
  ];
  const resent = [...part("operations.redirects", "redirected"), ...part("operations.retries", "retried"), ...part("operations.hedges", "hedged")];
  const { window } = result;
  const completed = number("operations.ok") + number("operations.mismatch") + number("operations.refused");
  const ofAll = ratio(completed + late, number("operations.invoked") - leftOut);
  const isOfAll = window === undefined || result.metrics["availability"] === ofAll;
  return [
    ...row("operations", breakdown(text("operations.invoked"), outcomes.length === 1 && number("operations.ok") > 1 ? ["all ok"] : outcomes)),
    ...row("requests", breakdown(text("operations.requests"), resent)),
    ...row("availability", [`${text("availability")}${isOfAll ? "" : " after the warm-up"}`]),
    ...row("throughput", window === undefined ? [] : part("operations.perSecond", `per second ${windowText(window)}`)),
    ...row(result.outages?.some(({ scope }) => scope !== "all") ? "disruptions" : "outages", outageParts(result)),
    ...dataRows(result),
    ...row("latency", when(withBounds(result)["latency.p50Ns"] != null, `p50 ${text("latency.p50")}, p99 ${text("latency.p99")}, max ${text("latency.max")}${whyBound(result, "latency.max")}`)),
  ];
}

/** ` (during it, 24% failed or were too slow)`. Its share is not that of the whole run, so it names its period. */
export function outageScope(outage: Outage): string {
  if (outage.scope === "all") return "";
  const worst = formatDuration(outage.longestNs);
  const whole = outage.scope === "some" ? "during it, " : "";
  const period = worst === formatDuration(lengthOf(outage)) ? whole : `during ${worst} of it, `;
  return ` (${period}${outageSymptom(outage, "past")})`;
}

/** `1, lasting 2m (no write succeeded)`. The timeline has the details. */
function outageParts({ outages: listed = [], metrics, facts }: Figures): string[] {
  const outages = listed.map((outage) => withStatedLength(outage, facts));
  const waitedNs = metrics["unavailable.totalNs"];
  if (outages.length === 0)
    return when(Boolean(waitedNs), `none listed, but waits for a failover took ${formatDuration(waitedNs ?? 0)} in total`);
  const last = outages.at(-1)!;
  const longest = outages.reduce((most, outage) => (lengthOf(outage) > lengthOf(most) ? outage : most));
  const total = formatDuration(sumBy(outages, (outage) => lengthOf(outage)));
  const partial = outageScope(longest);
  const lengths = outages.length === 1 ? total : `${total} in total, the longest ${formatDuration(lengthOf(longest))}`;
  return [`${outages.length}, lasting ${lengths}${partial}`, ...when(last.isOpen, last.isOnlyDelay ? "until the workload ended" : "no recovery")];
}

/** ` of the metadata group`, if only parts of the protocol hold elections. They say nothing about a partition's leader. */
function electingParts({ metrics }: Figures): string {
  const parts = Object.entries(metrics).filter(([name, count]) => name.endsWith(".elections.started") && (count ?? 0) > 0);
  if (parts.length === 0 || sumBy(parts, ([, count]) => count ?? 0) !== metrics["elections.started"]) return "";
  return parts.length === 1 ? ` of the ${parts[0]?.[0].split(".")[0]} group` : " of a group";
}

export function clusterRows(result: Figures, onlyHarm = false): string[][] {
  const { number, text, isShown, part, counted } = figuresOf(result);
  const each = (name: string, noun: string): string[] => part(name, text(name) === "1" ? noun : `${noun}s`);
  const atMost = result.lowerBounds?.["election.time.max"] === undefined ? "at most " : "";
  const leaderless = when(isShown("election.time.max"), `${atMost}${text("election.time.max")} without a leader${electingParts(result)}`);
  const queued = (name: string): string[] => when(isShown(`${name}.max`), `length p99 ${text(`${name}.p99`)}, max ${text(`${name}.max`)}`);
  const busy = (result.utilization ?? []).filter(isBusy);
  const detail: typeof row = (label, parts) => (onlyHarm ? [] : row(label, parts));
  // A test of services has no facts that would say this.
  const ofServices = result.facts === undefined ? row : detail;
  const corruption = when(isShown("disk.found"), `corruption detected at ${countOf(number("disk.found"), "boot")}`);
  return [
    ...detail("per operation", [...each("messages.perOperation", "message"), ...part("bytes.perOperation", "sent"), ...each("syncs.perOperation", "disk sync"), ...part("bytes.written.perOperation", "written")]),
    ...detail("messages", [...part("messages.sent", "sent"), ...part("messages.dropped", "dropped")]),
    ...ofServices("brokers", [
      ...counted("brokered.messages", "message"),
      ...counted("brokered.redeliveries", "redelivery", "redeliveries"),
      ...when(isShown("brokered.messages"), `backlog up to ${text("brokered.backlog.max")}`),
      ...part("brokered.backlog.last", "unacknowledged at the end"),
    ]),
    ...detail("publish to ack", when(isShown("brokered.messages"),
      ["p50", "p99", "max"].map((one) => `${one} ${text(`brokered.ackTime.${one}`)}`).join(", "))),
    ...detail("elections", [...part("elections.started", "started"), ...part("leader.changes", "won"), ...leaderless]),
    ...detail("twins", when(typeof result.metrics["twins.equivocations"] === "number", countOf(number("twins.equivocations"), "equivocation"))),
    ...detail("cross-zone", part("bytes.crossZone.perOperation", "per operation")),
    ...detail("cross-region", part("bytes.crossRegion.perOperation", "per operation")),
    ...ofServices("bottleneck", busy.map((one, at) => `${at > 0 ? "then " : ""}${bottleneckText(one)}`)),
    ...(isShown("messages.dropped.queue") ? row : detail)("link queues", [...queued("link.queue"), ...when(isShown("link.wait.max"), `longest wait ${text("link.wait.max")}`), ...part("messages.dropped.queue", "dropped")]),
    ...row("versions", counted("messages.dropped.unknown", "message").map((messages) => `${messages} dropped as unknown to the receiver's version`)),
    ...(isShown("messages.shed") ? row : ofServices)("inboxes", [...queued("inbox"), ...part("messages.shed", "shed")]),
    ...row("disks", [...counted("disk.errors", "I/O error"), ...counted("disk.damaged", "corrupted location"), ...corruption]),
  ];
}
