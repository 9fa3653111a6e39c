/**
 * The verdict on `progress`:
 *
 *     history ──▶ suspects ──▶ a copy in which the client insists ──▶ a stall ──▶ if it is excused, a healed copy
 */
import { showsStall, type Suspect } from "../../../check/progress-suspects.ts";
import type { Progress } from "../../../check/progress.ts";
import type { Verdict } from "../../../check/verdict.ts";
import { formatInstant } from "../../../explain/index.ts";
import type { Run } from "../../../run/run.ts";
import type { Applicability, LivenessVerdict } from "../../../scenario/outcome/expectations.ts";
import type { CopyFailure, Unrecovered } from "../../checks/recovery.ts";
import { FollowUp, type Sliced } from "../../checks/rules/continuation.ts";
import { suspectsOf } from "../../checks/rules/progress-checker.ts";
import { needsRecovery, type Healed } from "./healing.ts";
import { canRepeat, insist, insistenceOn, paceOf, searchCopies, searchHistory, type StallSearch } from "./insisting.ts";
import { lingeringOf } from "./lingering.ts";
import { applicabilityAtEnd, observeLiveness } from "./observer.ts";
import type { ProgressInPeriods } from "./progress.ts";
import { isSoundBothWays } from "./soundness.ts";

/** In a healed copy, the client sends this many operations, evenly over the time that the cluster gets. */
const ATTEMPTS_AFTER_HEALING = 100;

export class ProgressJudge {
  readonly #run: Run;
  readonly #withinNs: number;
  /** Undefined unless `progress` is a guarantee, in the simulator. */
  #inPeriods: ProgressInPeriods | undefined;
  #checker: Progress;
  readonly followUp = new FollowUp(this.#search());

  /** `plainChecker` sees every operation since the last fault. */
  constructor(run: Run, plainChecker: Progress, withinNs: number) {
    this.#run = run;
    this.#checker = plainChecker;
    this.#withinNs = withinNs;
  }

  /** Tells the checker to which sound node each operation goes. A client's program chooses its nodes itself. */
  start(): void {
    const { world } = this.#run;
    const liveness = this.#run.observer(observeLiveness);
    this.#inPeriods = liveness?.progress;
    if (this.#inPeriods !== undefined) this.#checker = this.#inPeriods.checker;
    if (liveness === undefined || world.topology.hasPrograms) return;

    const periods = liveness.periodsOf("progress")!;
    liveness.onSend = (from, to, operation) => {
      if (!world.isClient(from)) return;
      const { core, toleratedUnreachable } = periods.current!;
      if (toleratedUnreachable > 0 && !isSoundBothWays(world, from, to, periods.limitNs)) return;
      if (core.has(to)) this.#checker.route(operation, to);
    };
  }

  verdict(): Verdict {
    const { stall, undecided, served } = this.#found;
    if (stall !== undefined) return this.#failure(stall.suspect);

    const period = this.#lastPeriod;
    const verdict = this.#checker.verdict(period, undecided, served);
    const isSlow = this.#checker.timeToRecover() > this.#withinNs;
    const lingering = isSlow ? lingeringOf(this.#run.world, period.sinceNs) : undefined;
    return lingering === undefined ? verdict : { ...verdict, detail: `${verdict.detail} (${lingering.why})` };
  }

  guaranteeVerdict(): LivenessVerdict {
    const verdict = this.verdict();
    const isEarlier = this.#found.stall?.suspect.period.isLast === false;
    if (isEarlier) return { verdict, applicability: { type: "applies" } };

    // No scenario can plan for a period that began by itself, as when a backlog drains.
    const { sinceNs } = this.#lastPeriod;
    const isUnplanned = verdict.verdict === "unknown" && sinceNs > this.#run.faults.lastChangeNs;
    const applicability = this.#applicability;
    return { verdict: isUnplanned ? { reason: verdict.detail, kind: "duration" } : verdict, applicability };
  }

  /** Whether there is a stall that no state of the cluster excuses. */
  get hasFailed(): boolean {
    const stall = this.#found.stall?.suspect;
    return stall !== undefined && (!stall.period.isLast || this.#applies);
  }

  /** Undefined unless there is a stall which the history alone does not show. */
  copyFailure(): Omit<CopyFailure, "verdict"> | undefined {
    const { suspect, insistence } = this.#found.stall ?? {};
    if (insistence === undefined || showsStall(suspect!)) return undefined;
    return { insistence, overtimeNs: insistence.at + insistence.every * insistence.times - this.#run.world.now };
  }

  /** Undefined unless the guarantee's stall lasts until the end of the run. */
  unrecovered(): Unrecovered | undefined {
    const stall = this.#found.stall?.suspect;
    if (this.#inPeriods === undefined || stall?.period.isLast !== true) return undefined;
    return { withinNs: this.#withinNs, continueIn: (healed) => this.#insistIn(healed) };
  }

  *#insistIn({ world, patienceNs }: Healed): ReturnType<Unrecovered["continueIn"]> {
    const tried = new Set<number>();
    for (const suspect of this.#lastSuspects().filter(({ isOpen }) => isOpen)) {
      const attempt = suspect.attempts[0]!;
      if (tried.has(attempt.event) || !canRepeat(world, attempt)) continue;
      tried.add(attempt.event);

      const insistence = insistenceOn(world, suspect, attempt, world.now);
      const recovery = yield* insist(world, suspect, { ...insistence, ...paceOf(ATTEMPTS_AFTER_HEALING, patienceNs) });
      if (recovery === "recovered") continue;
      if (recovery === "undecided") return recovery;

      // Once the cluster is sound, one deadline shows the stall.
      return { verdict: this.#checker.failure(suspect), insistence, overtimeNs: this.#withinNs };
    }
    return undefined;
  }

  /** A stall in the last period comes first if its deadline binds, and otherwise one in an earlier period does. */
  *#search(): Sliced<StallSearch> {
    const isDecidable = this.#applies || needsRecovery(this.#applicability);
    const suspects = this.#lastSuspects();
    const last = isDecidable ? yield* searchCopies(this.#run, suspects) : searchHistory(suspects);
    if (this.#applies && last.stall !== undefined) return last;

    const earlier = yield* searchCopies(this.#run, this.#inPeriods?.earlierSuspects ?? []);
    return earlier.stall === undefined ? last : earlier;
  }

  /** An interrupted run has had no follow-up. */
  get #found(): StallSearch {
    return (this.followUp.result ??= searchHistory(this.#lastSuspects()));
  }

  #lastSuspects(): Suspect[] {
    return suspectsOf(this.#run, this.#checker, this.#lastPeriod);
  }

  get #lastPeriod() {
    const { world, faults } = this.#run;
    const current = this.#run.observer(observeLiveness)?.periodsOf("progress")?.current;
    const period = this.#inPeriods?.period ?? current;
    // An expectation of `progress` covers every key where the guarantee would.
    const isGuaranteed = this.#inPeriods !== undefined || period?.applicability.type === "applies";
    const servesEveryKey = isGuaranteed && period?.mayHideLoss === false;
    const sinceNs = this.#inPeriods?.period.sinceNs ?? faults.lastChangeNs;
    return { sinceNs, endNs: world.now, isLast: true, servesEveryKey };
  }

  #failure(suspect: Suspect): Verdict {
    const { world } = this.#run;
    const verdict = this.#checker.failure(suspect);
    const insistence = this.copyFailure()?.insistence;
    if (insistence === undefined) return verdict;

    const { client, f, key, times, at } = insistence;
    const operation = key === "" ? `\`${f}\`` : `\`${f}\` of ${key}`;
    const repeats = `${world.clients[client]!.id} repeated its ${operation} ${times} times from ${formatInstant(at)} on`;
    return { ...verdict, detail: `${verdict.detail}. In a copy of the run, ${repeats}, and none completed in time` };
  }

  /** Whether the deadline binds in the last period. That of an expectation always does. */
  get #applies(): boolean {
    return this.#inPeriods === undefined || this.#applicability.type === "applies";
  }

  get #applicability(): Applicability {
    // This also makes the last period's state final.
    const atEnd = applicabilityAtEnd(this.#run, "progress");
    return this.#inPeriods?.period.applicability ?? atEnd;
  }
}
