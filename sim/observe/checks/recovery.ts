/**
 * Asks a healed copy of the run (cluster/liveness/healing.ts) before a violation of `progress`, `converged` or
 * `delivered` is excused. It also has the settings that put a failure of any copy into the run itself.
 */
import type { Verdict } from "../../check/verdict.ts";
import { seconds } from "../../kernel/time.ts";
import type { LiveMembers } from "../../protocol.ts";
import type { RunResult } from "../../result/result.ts";
import type { Observer } from "../../run/observer.ts";
import type { Run, RunOutcome } from "../../run/run.ts";
import type { LivenessVerdict } from "../../scenario/outcome/expectations.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import { formatDuration } from "../../scenario/values/quantities.ts";
import { formatTime } from "../../text/units.ts";
import type { Insistence } from "../../world/config.ts";
import { healedCopy, needsRecovery, type Healed } from "../cluster/liveness/healing.ts";
import { observeLiveness } from "../cluster/liveness/observer.ts";
import { observeReplicas } from "../replicas/replicas.ts";
import { observeHistory } from "./history.ts";
import { observeProgress } from "./progress.ts";
import { asFlags, canCopy, FollowUp, settingsToHeal, settingsToShow, type Sliced } from "./rules/continuation.ts";
import { deadlineIn } from "../../scenario/outcome/deadlines.ts";

type Guarantee = LiveMembers["guarantee"];

/** A check that may be violated at the end of the run. */
export interface Unrecovered {
  readonly withinNs: number;
  /** Continues the healed copy. Undefined if the cluster recovers there. */
  continueIn(healed: Healed): Sliced<CopyFailure | "undecided" | undefined>;
}

/** A violation that a copy has found, and what a scenario needs to show it: this client, and so much more time. */
export interface CopyFailure {
  readonly verdict: Verdict;
  readonly insistence?: Insistence | undefined;
  readonly overtimeNs: number;
}

export const observeRecovery = (run: Run): RecoveryObserver => new RecoveryObserver(run);

class RecoveryObserver implements Observer {
  readonly #run: Run;
  readonly #followUp = new FollowUp(this.#continueAll());
  readonly #outcomes = new Map<Guarantee, { healed: Healed; found: CopyFailure | "undecided" }>();

  constructor(run: Run) {
    this.#run = run;
  }

  followUp(maxSteps: number): boolean {
    return this.#followUp.advance(maxSteps);
  }

  /** The verdict and the applicability that follow from the copy. */
  confirm(guarantee: Guarantee, given: LivenessVerdict): LivenessVerdict {
    const { verdict, applicability } = given;
    const kind = "verdict" in verdict ? verdict.verdict : undefined;
    if (applicability.type === "applies" || !needsRecovery(applicability) || kind === "pass") return given;

    const { because } = applicability;
    const { healed, found } = this.#outcomes.get(guarantee) ?? {};
    if (typeof found === "object") {
      const copy = `a copy of the run with sound links, disks and CPUs did not recover in ${formatTime(healed!.patienceNs)}`;
      const detail = `${found.verdict.detail}. It is no excuse that ${because}: ${copy}`;
      return { verdict: { ...found.verdict, detail }, applicability: { type: "applies" } };
    }
    if (kind !== "fail") return given;
    if (found === "undecided") return { verdict, applicability: { type: "undeclared", because } };

    const { ending, faults } = this.#run;
    if (canCopy(this.#run) || ending.isCutShort) return given;
    const isImpaired = faults.lasting.length > 0 || applicability.type === "undeclared";
    return { verdict, applicability: isImpaired ? { type: "undeclared", because } : { type: "applies" } };
  }

  report({ expectations }: Pick<RunResult, "expectations">): Partial<RunResult> {
    const settings = this.#settingsToShow(expectations);
    return settings === undefined ? {} : { evidenceSettings: asFlags(settings) };
  }

  close({ expectations }: RunResult): Partial<RunOutcome> {
    return { continuation: this.#settingsToShow(expectations) };
  }

  *#continueAll(): Sliced<void> {
    const run = this.#run;
    // A copy of a cluster in a livelock is costly, and the run fails anyway.
    if (run.observer(observeProgress).judge?.hasFailed === true) return;

    const checks = { progress: observeProgress, converged: observeReplicas, delivered: observeHistory };
    for (const guarantee of ["progress", "converged", "delivered"] as const) {
      const periods = run.observer(observeLiveness)?.periodsOf(guarantee);
      if (periods === undefined) continue;
      // The checker of `progress` stays in its period if a fault ends with the run.
      const inPeriods = guarantee === "progress" ? run.observer(observeLiveness)!.progress : undefined;
      if (!needsRecovery((inPeriods?.period ?? periods.current!).applicability)) continue;

      const check = run
        .observer<{ unrecovered(): Unrecovered | undefined } & Observer>(checks[guarantee])
        .unrecovered();
      const healed = check && healedCopy(run, periods, check.withinNs);
      const found = healed && (yield* this.#continue(check, healed));
      if (found !== undefined) this.#outcomes.set(guarantee, { healed: healed!, found });
      if (typeof found === "object") return;
    }
  }

  /** Without any fault, an overload may only mean that the scenario's CPU is too slow for a correct protocol. */
  *#continue(check: Unrecovered, healed: Healed): ReturnType<Unrecovered["continueIn"]> {
    const found = yield* check.continueIn(healed);
    const { world } = healed;
    const hasBusyCpu = world.nodes.some(({ index }) => world.simulated(index).cpu.backlogNs > 0);
    if (typeof found !== "object" || !hasBusyCpu || this.#run.faults.effective.length > 0) return found;

    world.healed = [...world.healed, "cpu"];
    return (yield* check.continueIn(healed)) === undefined ? "undecided" : found;
  }

  /** Undefined unless a check failed in a copy. Random faults would change with the run's duration. */
  #settingsToShow(expectations: RunResult["expectations"]): Override[] | undefined {
    const { scenario, world } = this.#run;
    const failed = expectations.find(({ verdict }) => verdict === "fail")?.name;
    const outcome = this.#outcomes.get(failed as Guarantee);
    const ofProgress = failed === "progress" ? this.#run.observer(observeProgress).judge?.copyFailure() : undefined;
    const failure = typeof outcome?.found === "object" ? outcome.found : ofProgress;
    if (failure === undefined || scenario.random !== undefined) return undefined;

    const heals = failure === ofProgress ? [] : settingsToHeal(world, outcome!.healed.heals);
    // Two more attempts put one beyond the deadline, so that the run shows the stall without a copy.
    const insistence = failure.insistence && { ...failure.insistence, times: failure.insistence.times + 2 };
    const overtimeNs = failure.overtimeNs + 2 * (insistence?.every ?? 0);
    const insist = insistence && { path: "workload.insist", value: this.#textOf(insistence) };
    // The other checks need their time too. After the healing, only a client that insists can show `progress`.
    const settlingNs = deadlineIn(scenario.expect, "converged") ?? 0;
    const times = overtimeNs > 0 ? settingsToShow(world, overtimeNs + settlingNs + seconds(1)) : [];
    const expectsProgress = deadlineIn(scenario.expect, "progress") !== undefined;
    const clients = insist ?? (expectsProgress ? { path: "expect.progress", value: "off" } : []);
    return [heals, clients, times].flat();
  }

  #textOf({ at, every, times, client, f, key, value, to }: Insistence): string {
    const { world } = this.#run;
    const pace = { at: formatDuration(at), every: formatDuration(every), times };
    const operation = { operation: f, key: key || undefined, value: value ?? undefined };
    const node = to === undefined ? undefined : world.nameOf(to);
    return JSON.stringify({ ...pace, client: world.clients[client]!.id, ...operation, to: node });
  }
}
