/**
 * The verdict on `progress`:
 *
 *     history ──▶ suspects ──▶ a copy in which the client insists ──▶ a stall ──▶ if it is excused, a healed copy
 */
import { verdictOfHistory, type Suspect } from "../../../check/progress-suspects.ts";
import type { Progress } from "../../../check/progress.ts";
import type { Verdict } from "../../../check/verdict.ts";
import { formatInstant } from "../../../explain/index.ts";
import type { Run } from "../../../run/run.ts";
import type { Applicability, LivenessVerdict } from "../../../scenario/outcome/expectations.ts";
import type { Insistence } from "../../../world/config.ts";
import type { CopyFailure, Unrecovered } from "../../checks/recovery.ts";
import { FollowUp, type Sliced } from "../../checks/rules/continuation.ts";
import { suspectsOf } from "../../checks/rules/progress-checker.ts";
import { needsRecovery, type Healed } from "./healing.ts";
import {
  ATTEMPTS,
  canRepeat,
  insist,
  operationToRepeat,
  searchCopies,
  searchHistory,
  type StallSearch,
} from "./insisting.ts";
import { lingeringOf } from "./lingering.ts";
import { applicabilityAtEnd, observeLiveness } from "./observer.ts";
import type { ProgressInPeriods } from "./progress.ts";
import { linkFlaw } from "./soundness.ts";

/** In a healed copy, the client sends this many operations, evenly over the time that the cluster gets. */
const ATTEMPTS_AFTER_HEALING = 100;

export class ProgressJudge {
  readonly #run: Run;
  /** It sees every operation since the last fault. */
  readonly #plainChecker: Progress;
  readonly #followUp = new FollowUp(this.#search());

  constructor(run: Run, plainChecker: Progress) {
    this.#run = run;
    this.#plainChecker = plainChecker;
  }

  /** Tells the checker to which sound node each operation goes. A client's program chooses its nodes itself. */
  start(): void {
    const { world } = this.#run;
    const liveness = this.#run.observer(observeLiveness);
    if (liveness === undefined || world.topology.hasPrograms) return;

    const periods = liveness.periodsOf("progress")!;
    const waits = this.#checker.waits!;
    liveness.onSend = (from, to, operation) => {
      if (!world.isClient(from)) return;
      const { core, toleratedUnreachable } = periods.current!;
      const isUnsound = (sender: number, receiver: number) => linkFlaw(world, sender, receiver, periods.limitNs);
      if (toleratedUnreachable > 0 && (isUnsound(from, to) ?? isUnsound(to, from)) !== undefined) return;
      if (core.has(to)) waits.route(operation, to);
    };
  }

  advance(maxSteps: number): boolean {
    return this.#followUp.advance(maxSteps);
  }

  verdict(): Verdict {
    const { stall, undecided, served } = this.#found;
    if (stall !== undefined) return this.#failure(stall.suspect, this.copyFailure()?.insistence);

    const checker = this.#checker;
    const period = this.#lastPeriod;
    const verdict = checker.verdict(period, formatInstant, undecided, served);
    const isSlow = (checker.timeToRecover() ?? Infinity) > checker.withinNs;
    const lingering = isSlow ? lingeringOf(this.#run, period.sinceNs) : undefined;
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
    if (this.#found.stall === undefined) return false;
    return this.#inPeriods === undefined || this.guaranteeVerdict().applicability.type === "applies";
  }

  /** Undefined unless there is a stall which the history alone does not show. */
  copyFailure(): Omit<CopyFailure, "verdict"> | undefined {
    const { suspect, insistence } = this.#found.stall ?? {};
    if (insistence === undefined || verdictOfHistory(suspect!) === "fail") return undefined;
    return { insistence, overtimeNs: insistence.at + insistence.every * insistence.times - this.#run.world.now };
  }

  /** Undefined unless the guarantee's stall lasts until the end of the run. */
  unrecovered(): Unrecovered | undefined {
    const stall = this.#found.stall?.suspect;
    if (this.#inPeriods === undefined || stall?.period.isLast !== true) return undefined;
    return { withinNs: stall.period.withinNs, continueIn: (healed) => this.#insistIn(healed) };
  }

  *#insistIn({ world, patienceNs }: Healed): ReturnType<Unrecovered["continueIn"]> {
    const tried = new Set<number>();
    for (const suspect of this.#lastSuspects().filter(({ isOpen }) => isOpen)) {
      const attempt = suspect.attempts[0]!;
      if (tried.has(attempt.event) || !canRepeat(world, attempt)) continue;
      tried.add(attempt.event);

      const operation = { at: world.now, ...operationToRepeat(world, suspect, attempt) };
      const pace = { every: Math.ceil(patienceNs / ATTEMPTS_AFTER_HEALING), times: ATTEMPTS_AFTER_HEALING };
      const recovery = yield* insist(world, suspect, { ...operation, ...pace });
      if (recovery === "recovered") continue;
      if (recovery === "undecided") return recovery;

      // Once the cluster is sound, one deadline shows the stall.
      const { withinNs } = suspect.period;
      const insistence = { ...operation, every: Math.ceil(withinNs / ATTEMPTS), times: ATTEMPTS };
      return { verdict: this.#failure(suspect), insistence, overtimeNs: withinNs };
    }
    return undefined;
  }

  /** A stall in the last period comes first if its deadline binds, and otherwise one in an earlier period does. */
  *#search(): Sliced<StallSearch> {
    const applicability = this.#applicability;
    const applies = this.#inPeriods === undefined || applicability.type === "applies";
    const suspects = this.#lastSuspects();
    const last =
      applies || needsRecovery(applicability) ? yield* searchCopies(this.#run, suspects) : searchHistory(suspects);
    if (applies && last.stall !== undefined) return last;

    const earlier = yield* searchCopies(this.#run, this.#inPeriods?.earlierSuspects ?? []);
    return earlier.stall === undefined ? last : earlier;
  }

  /** An interrupted run has had no follow-up. */
  get #found(): StallSearch {
    return (this.#followUp.result ??= searchHistory(this.#lastSuspects()));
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

  #failure(suspect: Suspect, insistence?: Insistence): Verdict {
    const { world } = this.#run;
    const wording = { nameOf: (endpoint: number) => world.nameOf(endpoint), format: formatInstant };
    const verdict = this.#checker.failure(suspect, wording);
    if (insistence === undefined) return verdict;

    const { client, f, key, times, at } = insistence;
    const operation = key === "" ? `\`${f}\`` : `\`${f}\` of ${key}`;
    const repeats = `${world.clients[client]!.id} repeated its ${operation} ${times} times from ${formatInstant(at)} on`;
    return { ...verdict, detail: `${verdict.detail}. In a copy of the run, ${repeats}, and none completed in time` };
  }

  get #inPeriods(): ProgressInPeriods | undefined {
    return this.#run.observer(observeLiveness)?.progress;
  }

  get #checker(): Progress {
    return this.#inPeriods?.checker ?? this.#plainChecker;
  }

  get #applicability(): Applicability {
    // This also makes the last period's state final.
    const atEnd = applicabilityAtEnd(this.#run, "progress");
    return this.#inPeriods?.period.applicability ?? atEnd;
  }
}
