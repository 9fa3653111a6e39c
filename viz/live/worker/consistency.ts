/**
 * Which consistency levels a live session checks, and which operations violate them. A "rejection" is one violation of
 * a level, and its "culprit" is the operation whose completion revealed it, if the checker names one.
 *
 * A level is a consistency model such as `linearizable`. A data model (`model`) is what the operations act on, such as
 * `kv` or `counter`.
 */
import { guaranteedLevels } from "../../../sim/campaign/sweep/held.ts";
import { operationsOf, type HistoryEvent, type Operation } from "../../../sim/check/history.ts";
import { knownLevel } from "../../../sim/check/known-levels.ts";
import { implies } from "../../../sim/check/lattice.ts";
import type { Verdict } from "../../../sim/check/verdict.ts";
import { sumBy } from "../../../sim/data/sum.ts";
import type { InterimChecks } from "../../../sim/observe/checks/rules/interim.ts";
import { judgeVerdict } from "../../../sim/scenario/outcome/expectations.ts";
import { guaranteedChecksIn, declaresGuarantees } from "../../../sim/scenario/contract/guarantees.ts";
import { InputError } from "../../../sim/scenario/reading/diagnostics.ts";
import type { Scenario } from "../../../sim/scenario/scenario.ts";
import type { CheckView, Guarantee } from "../wire.ts";
import type { Call } from "./calls.ts";
import type { Prepared } from "./setup.ts";
import { AT_END } from "./unchecked.ts";

const NO_READ = "No read has completed yet, so there is nothing to check.";
/** The models whose concurrent updates merge, so that a read can be current and still not linearizable. */
const MERGING: readonly unknown[] = ["counter", "set", "2p-set"];
/** The models in which a stale read is worth showing even if the protocol allows it. */
export const STORES: readonly unknown[] = ["kv", "register", ...MERGING];
/** The most events that one update checks again to find further violations. */
const MOST_RECHECKED = 20_000;
/** Beyond so many events, replicas of counters and sets are no longer marked stale. */
const SHORT_HISTORY = 200;

/**
 * By side (one of the compared clusters): the levels to check. These are the levels that any side guarantees, and the
 * usual one for any side's data model, as far as this side's model can be checked for them.
 */
export function levelsOf(sides: readonly Prepared[]): string[][] {
  const wanted = sides.flatMap(({ scenario, writeStep }) => {
    const { model } = scenario;
    const guaranteed = promisedLevels(scenario);
    // Only a protocol with nothing but transactions has a `writeStep`. The levels in AT_END need final reads or a
    // fault-free end, which a live session does not have.
    let usual = writeStep === undefined ? [] : ["serializable"];
    if (STORES.includes(model)) usual = ["linearizable"];
    return [...usual, ...guaranteed.filter((level) => !AT_END.includes(level))];
  });
  return sides.map((side) => [...new Set(wanted)].filter((level) => acceptsLevel(side, level)));
}

const promisedLevels = (scenario: Scenario): string[] =>
  guaranteedChecksIn(scenario).flatMap((check) => (check.type === "consistency" && check.holds ? check.level : []));

/** Whether a scenario for this side may expect the level. */
function acceptsLevel({ parseWith }: Prepared, level: string): boolean {
  try {
    parseWith({ expect: { [level]: true } });
    return true;
  } catch (error) {
    if (error instanceof InputError) return false;
    throw error;
  }
}

/**
 * "undeclared": the protocol lists no guarantees. "none": none of them implies the level. "given": one does.
 * "weakened": one does, but not with this cluster's options.
 */
function guaranteeOf(level: string, scenario: Scenario): Guarantee {
  const { protocol, mutant } = scenario;
  if (!declaresGuarantees(protocol)) return "undeclared";
  if (!promisedLevels(scenario).some((name) => implies(name, level))) return "none";
  const holdsWithOptions = mutant !== undefined || guaranteedLevels(scenario).some((name) => implies(name, level));
  return holdsWithOptions ? "given" : "weakened";
}

export interface Rejection {
  readonly level: string;
  readonly detail: string;
  /** From when on the history violates the level. */
  readonly at: number;
  readonly culprit: Operation | undefined;
  /** A read returned a value that was written, but is out of date. */
  readonly isStale: boolean;
  /** A read of a counter or set was rejected although the replicas agreed, so merging explains it and not lag. */
  readonly isMerged: boolean;
  readonly guarantee: Guarantee;
  /** The completed write that a stale read did not see, if the counterexample has one. */
  readonly missed: Operation | undefined;
}

export class Consistency {
  rejections: Rejection[] = [];
  readonly levels: ReadonlyMap<string, Guarantee>;
  readonly #model: Scenario["model"];
  /** By violated level: how many calls had ended when the last search for further violations was complete. */
  readonly #searched = new Map<string, number>();
  /** The latest result of `views`, which is valid until another operation completes. */
  #checked: { readonly completions: number; readonly views: CheckView[] } | undefined;

  constructor(levels: readonly string[], scenario: Scenario) {
    this.levels = new Map(levels.map((level) => [level, guaranteeOf(level, scenario)]));
    this.#model = scenario.model;
  }

  rewind(to: number): void {
    this.rejections = this.rejections.filter(({ at }) => at <= to);
    this.#checked = undefined;
    this.#searched.clear();
  }

  /**
   * Checks the history, and returns one verdict for each level. A level that was violated once keeps failing.
   * `calls` are the operations whose outcomes the page shows: all but those of a generated workload.
   */
  views(checks: InterimChecks, calls: readonly Call[]): CheckView[] {
    if (this.#checked?.completions === checks.completions) return this.#checked.views;
    const views = [...this.levels].map(([name, guarantee]): CheckView => {
      const latest = this.#search(name, checks, calls);
      const found = this.rejections.findLast(({ level }) => level === name);
      const meaning = `“${name}” means: ${knownLevel(name)?.summary}.`;
      return { name, guarantee, meaning, ...(found ? { verdict: "fail", detail: found.detail } : latest!) };
    });
    this.#checked = { completions: checks.completions, views };
    return views;
  }

  /**
   * Adds the level's violations to `rejections`. A checker reports only one. A read has no effect, so leaving out a
   * rejected read uncovers the next violation. So does keeping only the effect of a rejected compare-and-set. The
   * search stops at any other culprit. It returns the verdict of its last check, unless that check failed or there was
   * none.
   */
  #search(level: string, checks: InterimChecks, calls: readonly Call[]): Omit<CheckView, "name"> | undefined {
    const ended = calls.filter(({ completion }) => completion !== undefined).length;
    if (this.#searched.get(level) === ended) return undefined;

    const { history } = checks;
    let checked = 0;
    while (checked < MOST_RECHECKED) {
      const culprits = this.rejections.filter((rejection) => rejection.level === level).map(({ culprit }) => culprit);
      if (culprits.some((culprit) => culprit?.f !== "read" && culprit?.f !== "cas")) break;

      const isViolated = culprits.length > 0;
      const relevant = isViolated ? withoutGeneratedReads(history, calls) : history;
      const rest = withOnlyEffectsOf(culprits as Operation[], relevant);
      checked += rest.length;
      // Provisional: it is withdrawn below if this pass finds another violation.
      if (isViolated) this.#searched.set(level, ended);

      // There is nothing to check until an operation other than a write succeeds, or a compare-and-set fails.
      const hasResultToCheck = rest.some(
        ({ type, f, error }) => (type === "ok" && f !== "write") || error === "mismatch",
      );
      if (!hasResultToCheck) return { verdict: "unknown", needsRead: true, detail: NO_READ };
      const found = checks.level(level, rest);
      const { verdict, detail } = judgeVerdict(level, true, found);
      if (verdict !== "fail") return { verdict, detail };

      const guarantee = this.levels.get(level)!;
      const blamed = this.#blame(found, operationsOf(rest), checks);
      const revealedAt = level === "linearizable" ? blamed.culprit?.returnedAt : undefined;
      const at = revealedAt ?? history.at(-1)!.time!;
      this.rejections.push({ level, detail, guarantee, at, ...blamed });
      this.#searched.delete(level);
    }
    return undefined;
  }

  /** Finds a violation's culprit, and classifies it: a stale read, a read of merged updates, or neither. */
  #blame({ failure }: Verdict, operations: readonly Operation[], checks: InterimChecks) {
    const model = this.#model;
    const culprit = operations.find(({ returnEvent }) => returnEvent >= 0 && returnEvent === failure?.event);

    // A plausible read returned something that was written, so it is stale unless the replicas agreed.
    const isStoreRead = culprit?.f === "read" && STORES.includes(model);
    const isPlausible = isStoreRead && !isInvented(culprit, operations, model);
    const isMerged = isPlausible && MERGING.includes(model) && checks.invokedInAgreement.has(culprit.invokeEvent);
    const isStale = isPlausible && !isMerged;

    const positions = isStale ? (failure?.operations ?? []) : [];
    const involved = positions.map((position) => operations[position]!);
    // The missed write has another value, and completed before the read began.
    const missed = involved.find(
      ({ f, input, returned }) => f === "write" && input !== culprit!.output && returned < culprit!.invoked,
    );
    return { culprit, isStale, isMerged, missed };
  }
}

/** Drops what these operations observed: a compare-and-set that succeeded becomes a write, and the others go. */
function withOnlyEffectsOf(operations: readonly Operation[], history: readonly HistoryEvent[]): HistoryEvent[] {
  return history.flatMap((event) => {
    const operation = operations.find(({ invokeEvent, returnEvent }) =>
      [invokeEvent, returnEvent].includes(event.event!),
    );
    if (operation === undefined) return event;
    const hasWritten = operation.f === "cas" && operation.outcome === "ok";
    return hasWritten ? { ...event, f: "write", value: (operation.input as readonly unknown[])[1] } : [];
  });
}

/** Drops the generated workload's reads. They may include hundreds of stale ones, and only `calls` need a verdict. */
function withoutGeneratedReads(history: readonly HistoryEvent[], calls: readonly Call[]): HistoryEvent[] {
  if (calls.length === 0) return [];
  const shown = new Set(calls.flatMap(({ invocation, completion }) => [invocation.id, completion?.id]));
  return history.filter(({ f, event }) => f !== "read" || shown.has(event));
}

/** Whether a read returned something that no client has written, which is worse than stale. */
function isInvented({ key, output, returned }: Operation, operations: readonly Operation[], model: unknown): boolean {
  const updates = operations.filter((update) => update.key === key && update.f !== "read" && update.invoked < returned);
  if (model === "counter") {
    const largestPossible = sumBy(updates, ({ input }) => Math.abs(Number(input ?? 1)));
    return Math.abs(Number(output)) > largestPossible;
  }

  const written = new Set(updates.flatMap(({ input }) => input));
  const readValues = [output ?? []].flat();
  return readValues.some((value) => !written.has(value));
}

/** Whether a read of a counter or a set would be stale if it returned this value now. */
export function isBehind(checks: InterimChecks, { model }: Scenario, key: string, value: unknown): boolean {
  if (!MERGING.includes(model) || !checks.convergence?.isDiverged) return false;
  if (checks.historyLength > SHORT_HISTORY) return false;
  const updates = checks.history.filter((event) => event.key === key && event.f !== "read");
  if (updates.length === 0) return false;

  // Appends an imaginary read by a new process, and checks that history.
  const process = Math.max(...updates.map((event) => Number(event.process))) + 1;
  const read = { process, f: "read", key, time: updates.at(-1)!.time! + 1 };
  const events = [
    { ...read, type: "invoke", value: null },
    { ...read, type: "ok", value: value ?? (model === "counter" ? 0 : []) },
  ] as HistoryEvent[];
  return checks.level("linearizable", [...updates, ...events]).verdict === "fail";
}
