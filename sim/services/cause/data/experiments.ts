/**
 * The reruns that test a pattern. A pattern is named only if the run passes without it, and a control still fails.
 *
 * A trial is a rerun with one change that removes the pattern's condition: for a race, it holds back the later request
 * until the earlier has ended. Any delay can hide a failure by accident, so the control applies the same delay to an
 * unrelated request. `DESIGNS` gives the trials of each pattern, and `Trials` runs them within a budget.
 *
 * For example, requests A and B both read a balance and then write it (a match of `lost-update`). The trial delays B
 * until A has ended, and the test passes. The control delays an unrelated request C as long, and the test still fails.
 * Only then is the pattern named. A match is "refuted" if its trial fails with the same message, and "open" if no
 * trial decides it.
 *
 * A `Work` is a call of the test, a request or a job, and an `Exchange` is one request that it sent, with the reply.
 * The `Focus` has what the failed assertion read. A fault with a negative number was not injected, and is not changed.
 * `treeOf` is a work with all that it requested from services, and `ancestryOf` is the chain of works that requested
 * it.
 */
import { getOrAdd } from "../../../data/maps.ts";
import { maxOf } from "../../../data/sum.ts";
import type { PatternName, Experiment } from "../../../explain/data/story.ts";
import { endpointName } from "../../../explain/names.ts";
import { itemOf, overlaps, writesOf, type Exchange, type Work, type Fault } from "../../../explain/data/exchange.ts";
import { ancestryOf, treeOf, type Focus } from "./focus.ts";
import type { Match } from "./patterns/match.ts";
import type { Recording } from "./recorder.ts";
import { sourceOf } from "./sources.ts";
import { faultsOn, spanOf } from "./suspects.ts";

/** From this event on, what one machine sends another arrives no earlier than `untilNs`. */
export interface Hold {
  readonly from?: number | undefined;
  readonly to: number;
  /** Unset for all connections. */
  readonly connection?: number | undefined;
  readonly event: number;
  readonly untilNs: number;
}

/** How a rerun differs from the run. It lasts `delayNs` longer. Faults are given by the `fault` of their events. */
export interface Change {
  readonly delayNs: number;
  readonly hold?: Hold;
  readonly isFaultFree?: boolean;
  /** Gets the steps of the rerun. */
  readonly onRecorded?: (recording: Recording) => void;
  /** Faults that start `delayNs` later. */
  readonly postponed?: readonly number[];
  /** Crashes that keep all that was written. */
  readonly lossless?: readonly number[];
  /** A crash or kill that comes at this time instead. */
  readonly advanced?: { readonly fault: number; readonly node: string; readonly atNs: number };
}

/** `other`: it failed with another message. `unknown`: it had no verdict, or the change could not be made. */
export type Rerun = (change: Change) => "passed" | "same" | "other" | "unknown";

type Trial = Experiment & Change;

export interface Finding {
  readonly match: Match;
  /** Unset if no experiment supports the match. Its steps may still be the best to show. */
  readonly experiment?: Experiment;
  /** Set if other work has the same race, so that a rerun without this one still fails. */
  readonly repeats?: number;
}

/** Real programs make each rerun expensive. Controls come on top of these. */
const MAX_TRIALS = 3;
/** How long a held message stays back after the moment that it waits for. */
const MARGIN_NS = 50e6;
/** How long before some work begins an advanced crash comes. */
const LEAD_NS = 2e6;
/** How long work may take to finish, if no work of its kind ever did. */
const USUAL_LENGTH_NS = 1e9;

/** When the work and all the requests that it made had ended. */
const endOf = (work: Work): number => Math.max(...treeOf(work).map((member) => spanOf(member)[1]));

/** Holds back the exchange until `untilNs`. A pushed message was sent by its server, when it was `applied`. */
function holdOf({ client, server, connection, sent, applied, isPushed }: Exchange, untilNs: number): Hold {
  if (isPushed === true) return { from: server, to: client, connection, event: (applied ?? sent).event, untilNs };
  return { from: client, to: server, connection, event: sent.event, untilNs };
}

const usesNetwork = ({ protocol }: Exchange): boolean => protocol !== "file";

/** The trial for a race: the later work waits until the other has ended. None if they did not overlap. */
function inSequence({ works }: Pick<Match, "works">): Trial[] {
  const firstRequests = works.flatMap((work) => work.request ?? work.exchanges.find(usesNetwork) ?? []);
  // `early` and `late` are the first requests of two works, in the order in which they arrived.
  const [early, late] = firstRequests.toSorted((a, b) => (a.arrived ?? a.sent).event - (b.arrived ?? b.sent).event);
  if (early === undefined || late === undefined) return [];

  const endNs = endOf(works.find(({ request }) => request === early) ?? early.work);
  const delayNs = endNs + MARGIN_NS - late.sent.timeNs;
  if (delayNs <= MARGIN_NS) return [];
  return [{ type: "sequence", delayNs, hold: holdOf(late, endNs + MARGIN_NS) }];
}

/**
 * How long the work would have needed without its interruption. This is twice the time of the fastest work that began
 * with the same request and took more steps, plus a margin, but at most `USUAL_LENGTH_NS`.
 */
function usualLengthOf(work: Work, focus: Focus): number {
  const shapeOf = ({ request, exchanges }: Work): string | undefined => (request ?? exchanges[0])?.shape;
  const isPeer = (other: Work): boolean =>
    shapeOf(other) === shapeOf(work) && other.exchanges.length > work.exchanges.length;
  const lengths = focus.works.filter(isPeer).map((other) => endOf(other) - other.start.timeNs);
  return lengths.length === 0 ? USUAL_LENGTH_NS : Math.min(USUAL_LENGTH_NS, 2 * Math.min(...lengths) + MARGIN_NS);
}

/** Postpones the injected faults that interrupted the match's steps until after them. */
function withLaterFaults({ name, works, roles }: Match, focus: Focus): Trial[] {
  const [work] = works as [Work];
  const isRepeat = name === "retry" || name === "duplicate";
  const lastNs = isRepeat ? (roles.write as Exchange).sent.timeNs : (work.interruption?.timeNs ?? endOf(work));
  const faults = faultsOn(works, focus).filter(({ fault, from }) => fault >= 0 && from.timeNs <= lastNs);
  return postponing(faults, work, focus);
}

/**
 * The first trial postpones the faults just past `work`. They may then interrupt other work, so a second postpones
 * them past the last writer.
 */
function postponing(faults: readonly Fault[], work: Work, focus: Focus): Trial[] {
  if (faults.length === 0) return [];

  const firstNs = Math.min(...faults.map(({ from }) => from.timeNs));
  const soonNs = Math.max(0, work.start.timeNs - firstNs) + usualLengthOf(work, focus);
  const lastStartNs = maxOf(focus.writers, (writer) => writer.start.timeNs, 0);
  const lateNs = lastStartNs - firstNs + USUAL_LENGTH_NS;

  const delaysNs = lateNs > soonNs ? [soonNs, lateNs] : [soonNs];
  const postponed = faults.map(({ fault }) => fault);
  return delaysNs.map((delayNs) => ({ type: "postponed", delayNs, postponed }));
}

/**
 * The trials for a stale message, in which a newer message overtook an older one. They postpone every fault that was
 * active between the older one's publish and its write, since any of them may have delayed it. If the older one's job
 * began first, another trial runs the two jobs in sequence.
 */
function withoutOvertaking(match: Match, focus: Focus): Trial[] {
  const [older, newer] = match.works as [Work, Work];
  const fromNs = sourceOf(older, focus, match.roles.write)?.publish.sent.timeNs ?? 0;
  const untilNs = (match.roles.write as Exchange).sent.timeNs;
  const isActiveMeanwhile = ({ from, until }: Fault): boolean =>
    from.timeNs <= untilNs && (until?.timeNs ?? Infinity) >= fromNs;
  const faults = focus.recording.faults.filter((fault) => fault.fault >= 0 && isActiveMeanwhile(fault));

  const inOrder = older.start.event < newer.start.event ? inSequence({ works: [older, newer] }) : [];
  return [...postponing(faults, newer, focus), ...inOrder];
}

/** The same crashes, but with disks that keep their unsynced writes. */
function withLosslessCrashes({ works }: Match, focus: Focus): Trial[] {
  const lossless = faultsOn(works, focus).flatMap(({ fault, losesData }) => (losesData === true ? [fault] : []));
  return lossless.length === 0 ? [] : [{ type: "lossless", delayNs: 0, lossless }];
}

/** The write that a match of a lost write is about. */
const writeOf = ({ works, roles }: Match): Exchange | undefined => roles.write ?? roles.otherWrite ?? works[0]?.request;

/** The trial for a lost write: the server gets none of the writes that it would lose until the fault has begun. */
function withoutWrites(match: Match, focus: Focus, matches: readonly Match[]): Trial[] {
  const write = writeOf(match) as Exchange;
  const { server, sent } = write;
  const lostWrites = matches.flatMap((other) => (other.name === match.name ? (writeOf(other) ?? []) : []));
  let first = write;
  for (const other of lostWrites) if (other.server === server && other.sent.event < first.sent.event) first = other;

  const isLater = ({ from, until }: Fault): boolean => (until ?? from).timeNs >= sent.timeNs;
  const fault = faultsOn(match.works, focus).find(isLater);
  if (fault === undefined) return [];

  const untilNs = Math.max(fault.from.timeNs, sent.timeNs) + MARGIN_NS;
  const hold = { to: server, event: first.sent.event, untilNs };
  return [{ type: "withheld", delayNs: untilNs - first.sent.timeNs, hold }];
}

/** Delays the read, so that the replica has time to catch up. */
function withLaterRead({ roles: { read } }: Match): Trial[] {
  const untilNs = (read as Exchange).sent.timeNs + USUAL_LENGTH_NS;
  return [{ type: "sequence", delayNs: USUAL_LENGTH_NS, hold: holdOf(read as Exchange, untilNs) }];
}

/** Returns the trials for a match, in the order in which to run them. `matches` are all those of the failure. */
type Design = (match: Match, focus: Focus, matches: readonly Match[]) => Trial[];

const DESIGNS: { readonly [name in PatternName]: Design } = {
  "expired-lock": inSequence,
  "shared-transaction": inSequence,
  "skipped-row": inSequence,
  "lost-update": inSequence,
  "check-then-insert": inSequence,
  "check-then-act": inSequence,
  "write-skew": inSequence,
  "stale-cache": inSequence,
  "outside-transaction": withLaterFaults,
  retry: withLaterFaults,
  "partial-write": withLaterFaults,
  "early-ack": withLaterFaults,
  "stale-message": withoutOvertaking,
  duplicate: (match, focus) => [...withLaterFaults(match, focus), ...inSequence(match)],
  overwrite: withLosslessCrashes,
  "unsynced-write": withLosslessCrashes,
  "unsynced-response": withLosslessCrashes,
  "unsynced-rename": withLosslessCrashes,
  "memory-only": withoutWrites,
  "lost-write": withoutWrites,
  "failover-loss": withoutWrites,
  "replica-lag": withLaterRead,
};

/**
 * The control: the same delay, applied to a message that should not matter. That is the first request of the nearest
 * unrelated call; or else a request of `check`; or else the reply to the test's last request.
 */
function controlOf({ works }: Pick<Match, "works">, delayNs: number, focus: Focus): Change | undefined {
  const roots = works.map((work) => ancestryOf(work).at(-1) as Work);
  const accesses = works.flatMap(({ exchanges }) => exchanges.flatMap(({ accesses }) => accesses));
  const readItems = new Set(focus.items.map(itemOf));
  const writesSharedData = (exchange: Exchange): boolean =>
    writesOf(exchange).some(
      (write) => readItems.has(itemOf(write)) || accesses.some((other) => overlaps(write, other)),
    );
  const isUnrelated = (call: Work): boolean => {
    if (roots.includes(call) || call === focus.failed) return false;
    return !treeOf(call).some(({ exchanges }) => exchanges.some(writesSharedData));
  };

  const calls = focus.works.filter(({ kind }) => kind === "call");
  const distanceOf = ({ sent }: Exchange): number => Math.abs(sent.timeNs - (works[0] as Work).start.timeNs);
  const firstRequests = calls.filter(isUnrelated).flatMap(({ exchanges }) => exchanges.slice(0, 1));
  const [nearest] = firstRequests.sort((a, b) => distanceOf(a) - distanceOf(b));

  const request = nearest ?? focus.recording.works.find(({ kind }) => kind === "check")?.exchanges.find(usesNetwork);
  if (request !== undefined) return { delayNs, hold: holdOf(request, request.sent.timeNs + delayNs) };

  const last = [...calls, ...(focus.failed ? [focus.failed] : [])].flatMap(({ exchanges }) => exchanges).at(-1);
  if (last?.replied === undefined) return undefined;
  const { client, server, connection, replied } = last;
  return {
    delayNs,
    hold: { from: server, to: client, connection, event: replied.event, untilNs: replied.timeNs + delayNs },
  };
}

/**
 * Whether the same failure follows if the crash comes just before the work begins. A crash between two of its steps is
 * then not the cause. Only a partial write or a duplicate is tested in this way, which takes one more rerun.
 */
function failsWithoutSteps({ name, works }: Match, focus: Focus, rerun: Rerun): boolean {
  const { start, node, exchanges } = works[0] as Work;
  const machines = [node, ...exchanges.map(({ server }) => server)].map((endpoint) =>
    endpointName(endpoint, focus.recording.names),
  );
  const isCrashOfMachine = ({ fault, losesData, from, nodes }: Fault): boolean => {
    // `losesData` is set only for a crash or kill.
    const isInjectedCrash = fault >= 0 && losesData !== undefined;
    return isInjectedCrash && from.timeNs >= start.timeNs && machines.includes(nodes.join());
  };
  const crash = faultsOn(works, focus).find(isCrashOfMachine);
  if (crash === undefined) return false;
  if (name !== "partial-write" && name !== "duplicate") return false;

  const advanced = { fault: crash.fault, node: crash.nodes.join(), atNs: start.timeNs - LEAD_NS };
  return rerun({ delayNs: 0, advanced }) === "same";
}

/**
 * Whether the match's steps access what the assertion read. This is assumed for the two patterns in which a write is
 * missing, since the steps that did happen may only lead up to that data.
 */
function touchesAssertion({ name, works }: Match, focus: Focus): boolean {
  const steps = works
    .flatMap(treeOf)
    .flatMap(({ exchanges, request }) => [...exchanges, ...(request ? [request] : [])]);
  return name === "partial-write" || name === "early-ack" || steps.some((step) => focus.touches(step));
}

/** For two requests that fit no pattern: whether the failure needs them to overlap. */
export function testOverlap(works: readonly Work[], focus: Focus, rerun: Rerun): Experiment | undefined {
  const [trial] = inSequence({ works });
  if (trial === undefined) return undefined;

  const { type, ...change } = trial;
  if (rerun(change) !== "passed") return undefined;

  const control = controlOf({ works }, change.delayNs, focus);
  if (control === undefined) return undefined;
  const stillFails = ["same", "other"].includes(rerun(control));
  return stillFails ? { type, delayNs: change.delayNs } : undefined;
}

/**
 * For a lost update, how many other works also overwrote an update of what the assertion read. Each of those is a bug
 * too, so a rerun that removes only this race may still fail.
 */
function repeatsOf({ name, works }: Match, matches: readonly Match[], focus: Focus): number {
  if (name !== "lost-update") return 0;

  const losses = matches.filter((match) => match.name === name && focus.touches(match.roles.write as Exchange));
  const overwriters = losses.map((loss) => loss.works[0] as Work);
  return new Set(overwriters.filter((work) => !works.includes(work))).size;
}

export const firstOfEachName = (matches: readonly Match[]): Match[] =>
  matches.filter(({ name }, index) => matches.findIndex((other) => other.name === name) === index);

/** A trial in which the test passed, with the recording of that rerun. Its control has yet to run. */
export interface PassedTrial {
  readonly match: Match;
  readonly experiment: Experiment;
  readonly recording: Recording | undefined;
}

/**
 * The reruns for one failure. Several matches may need the same one, which is made once. Call `firstPassed`, and then
 * `controlled` with its result. `isRefuted` and `firstOpen` report on the trials that have run so far.
 */
export class Trials {
  readonly #matches: readonly Match[];
  readonly #focus: Focus;
  readonly #rerun: Rerun | undefined;
  readonly #reruns = new Map<string, { outcome: ReturnType<Rerun>; recording: Recording | undefined }>();
  readonly #verdicts = new Map<Match, PassedTrial | "refuted" | "open">();
  #maxTrials = MAX_TRIALS;

  /** `matches` has the likeliest first. */
  constructor(matches: readonly Match[], focus: Focus, rerun: Rerun | undefined) {
    this.#matches = matches;
    this.#focus = focus;
    this.#rerun = rerun;
  }

  /** Renews the budget, for the matches that remain once the wrong values are known. */
  allowMore(): void {
    this.#maxTrials = this.#reruns.size + MAX_TRIALS;
  }

  /** The result of a rerun, which is cached. Undefined if it is new and the budget is spent. */
  #resultOf(change: Change, rerun: Rerun) {
    const key = JSON.stringify(change);
    if (this.#reruns.has(key) || this.#reruns.size >= this.#maxTrials) return this.#reruns.get(key);

    let recording: Recording | undefined;
    const onRecorded = (recorded: Recording): void => {
      recording = recorded;
    };
    const outcome = rerun({ ...change, onRecorded });
    this.#reruns.set(key, { outcome, recording: outcome === "passed" ? recording : undefined });
    return this.#reruns.get(key);
  }

  /** Runs the match's trials until one passes. If none does, the last one decides between refuted and open. */
  #test(match: Match): PassedTrial | "refuted" | "open" {
    const focus = this.#focus;
    const rerun = this.#rerun;
    if (rerun === undefined || !touchesAssertion(match, focus)) return "open";

    let isRefuted = false;
    for (const { type, ...change } of DESIGNS[match.name](match, focus, this.#matches)) {
      const result = this.#resultOf(change, rerun);
      isRefuted = result?.outcome === "same";
      if (result?.outcome !== "passed") continue;
      if (type === "postponed" && failsWithoutSteps(match, focus, rerun)) return "refuted";
      return { match, experiment: { type, delayNs: change.delayNs }, recording: result.recording };
    }
    return isRefuted ? "refuted" : "open";
  }

  /** The first candidate for which a trial passes. Later ones are not tested. */
  firstPassed(candidates: readonly Match[]): PassedTrial | undefined {
    for (const match of candidates) {
      const verdict = getOrAdd(this.#verdicts, match, () => this.#test(match));
      if (typeof verdict === "object") return verdict;
    }
    return undefined;
  }

  /** Whether the test has failed with the same message in a rerun without the match's steps. */
  isRefuted(match: Match): boolean {
    return this.#verdicts.get(match) === "refuted";
  }

  /** The first candidate that no trial has decided, or whose race recurs in other work. */
  firstOpen(candidates: readonly Match[]): Finding | undefined {
    for (const match of candidates) {
      const repeats = repeatsOf(match, this.#matches, this.#focus);
      if (repeats > 0) return { match, repeats };
      if ((this.#verdicts.get(match) ?? "open") === "open") return { match };
    }
    return undefined;
  }

  /** Runs the control. The finding has the experiment only if that still fails. A lossless crash needs no control. */
  controlled({ match, experiment }: PassedTrial): Finding {
    if (experiment.type === "lossless") return { match, experiment };
    const control = controlOf(match, experiment.delayNs, this.#focus);
    const outcome = control && this.#rerun?.(control);
    const stillFails = outcome === "same" || outcome === "other";
    return stillFails ? { match, experiment } : { match };
  }
}
